remote_write:
  - { name: store, url: "http://receivers.invalid/write" }

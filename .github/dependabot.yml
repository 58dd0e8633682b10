version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      # Major versions get a pull request each.
      minor-and-patch: { update-types: [minor, patch] }
    ignore:
      # Types of the oldest supported Node.js.
      - { dependency-name: '@types/node', update-types: ['version-update:semver-major'] }
      # Node.js itself. Version 26 needs libatomic, which a minimal Debian does not have.
      - { dependency-name: 'node-*', update-types: ['version-update:semver-major'] }

  - package-ecosystem: npm
    directory: /docs
    schedule: { interval: weekly }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }

  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }

  - package-ecosystem: docker-compose
    directory: /
    schedule: { interval: weekly }

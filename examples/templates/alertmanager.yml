# A receiver with its own email. See docs/templates.md, or run `tocsin template preview team` in this directory.
global:
  smtp_smarthost: smtp.example.org:587
  smtp_from: tocsin@example.org
templates: ['*.hbs']
route:
  receiver: team
  group_by: [alertname]
receivers:
  - name: team
    template_language: handlebars
    email_configs:
      - to: team@example.org
        send_resolved: true
        headers: { Subject: '{{message.subject}}' }
        html: '{{> team-email}}'

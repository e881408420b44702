global:
  smtp_smarthost: mail.example.com:587
  smtp_from: alerts@example.com
  slack_api_url: https://hooks.example.com/services/T/B/secret-path
templates: [/etc/alertmanager/*.tmpl]
route:
  receiver: ops
  group_by: [alertname, cluster]
  group_interval: 5m
  routes:
    - {receiver: "null", match: {alertname: Watchdog}}
    - {receiver: audit, matchers: ['env!="test"'], continue: true, group_by: ['...']}
    - receiver: db team
      matchers: ['team=~"db.*"', 'team!="db-test"']
      repeat_interval: 1d
      routes:
        - {receiver: pager, match: {severity: critical}, mute_time_intervals: [maintenance]}
    - {receiver: chat, match_re: {team: web|app}, active_time_intervals: [office], group_wait: 10s}
    - {receiver: sms, match: {team: net}}
receivers:
  - name: "null"
  - name: ops
    email_configs: [{to: "ops@example.com, Lead <lead@example.com>", auth_username: futago, auth_password: mail-secret}]
    webhook_configs: [{url: "https://hook.example.com/ops"}]
  - name: audit
    webhook_configs: [{url: "https://hook.example.com/audit", http_config: {authorization: {credentials: token-secret}}}]
  - name: db team
    email_configs: [{to: db@example.com, send_resolved: true, headers: {Subject: db}}]
  - name: pager
    pagerduty_configs: [{routing_key: pager-secret}]
  - name: chat
    slack_configs: [{channel: "#web"}]
  - name: sms
    pushover_configs: [{user_key: user-secret, token: push-secret}]
inhibit_rules:
  - {source_match: {severity: critical}, target_matchers: [severity=~"warning|info", alertname!=A, alertname!=B], equal: [cluster]}
time_intervals:
  - name: office
    time_intervals:
      - {weekdays: ["monday:friday"], times: [{start_time: "09:00", end_time: "17:30"}], location: Asia/Tokyo}
  - name: maintenance
    time_intervals:
      - {weekdays: [saturday], days_of_month: ["1:7"], times: [{start_time: "22:00", end_time: "24:00"}]}
      - {months: [december], days_of_month: ["24:26"]}
      - {days_of_month: ["-1"], years: ["2027"]}

name: web-page
http: {url: "{{node.url}}"}
every: 30s
confirm: 2
thresholds:
  latency_ms: {warning: 3000}
  certificate_days: {below: true, warning: 14}

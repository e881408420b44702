global:
  scrape_interval: 15s
  evaluation_interval: 30s
  external_labels: {site: tokyo}
alerting:
  alertmanagers: [{static_configs: [{targets: ["localhost:9093"]}]}]
remote_write:
  - url: https://user:s3cret@store.example.com/write
rule_files: ["rules*.yml", missing.yml]
scrape_configs:
  - job_name: node
    scrape_interval: 5s
    static_configs:
      - targets: ["192.0.2.1:9100", "192.0.2.1:9100", "[2001:db8::2]:9100"]
        labels: {version: 1.10, rack: 010, backup: no}
    file_sd_configs:
      - files: [targets.json]
    metric_relabel_configs:
      - {source_labels: [__name__], regex: "go_.*", action: drop}
      - {regex: id, action: labeldrop}
  - job_name: blackbox
    metrics_path: /probe
    params: {module: [http_2xx]}
    static_configs:
      - targets: ["https://shop.example.com/", "https://me:s3cret@shop.example.com/"]
    relabel_configs:
      - {source_labels: [__address__], target_label: __param_target}
      - {source_labels: [__param_target], target_label: instance}
      - {target_label: __address__, replacement: "localhost:9115"}
  - job_name: app
    scheme: https
    honor_labels: true
    basic_auth: {username: prom, password: s3cret}
    tls_config: {insecure_skip_verify: true}
    static_configs: [{targets: [app.example.com]}]
  - job_name: locked
    bearer_token_file: no-such-file
    static_configs: [{targets: ["a:1"]}]
  - job_name: pods
    kubernetes_sd_configs: [{role: pod}]

groups:
  - name: hosts
    rules:
      - record: job:load:sum
        expr: sum without (instance) (node_load1)
      - alert: HighLoad
        expr: node_load1 > on (instance) 2 * count by (instance) (node_cpu_seconds_total{mode="idle"})
        for: 5m
        labels: {severity: warning, team: ops}
        annotations:
          summary: "{{ $labels.instance }} has a load of {{ $value | humanize }}"
          peers: '{{ query "up" | first | value }}'
          runbook_url: https://wiki.example.com/load
      - alert: HighLoad
        expr: job:load:sum > 100
        labels: {severity: page}
      - alert: Down
        expr: up == 0
      - alert: Typo
        expr: up == 0
        fro: 5m
      - alert: Broken
        expr: up ==
      - alert: Meta
        expr: count(ALERTS) > 9

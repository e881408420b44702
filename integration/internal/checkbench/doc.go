// Package checkbench measures checks and stored samples beside Zabbix and Prometheus:
// make bench-checks and make bench-metrics.
package checkbench

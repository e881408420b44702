// Package checkbench measures 100,000 checks a minute beside Zabbix: make bench-checks.
package checkbench

name: linux-host
description: CPU, memory, file systems and network interfaces, from the agent.
down: agent-connection
discover: [agent, linux]
parameters:
- {name: cpu_warning, description: Percent., sets: [linux-cpu.thresholds.used_percent.warning]}
- {name: memory_warning, description: Percent., sets: [linux-memory.thresholds.used_percent.warning]}
- {name: memory_critical, description: Percent., sets: [linux-memory.thresholds.used_percent.critical]}
- {name: disk_warning, description: Percent., sets: [linux-disk.thresholds.used_percent.warning]}
- {name: disk_critical, description: Percent., sets: [linux-disk.thresholds.used_percent.critical]}
monitors:
- name: linux-cpu
  cpu: {}
  confirm: 5
  thresholds:
    used_percent: {warning: 90, recover: 80}
    load_per_cpu: {warning: 2, critical: 5}
- name: linux-memory
  memory: {}
  confirm: 3
  thresholds:
    used_percent: {warning: 90, critical: 97, recover: 85}
- name: linux-disk
  disk: {}
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}
    inodes_percent: {warning: 80, critical: 90, recover: 78}
- name: linux-network
  network: {}
  exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
  confirm: 3
  thresholds:
    errors_per_second: {warning: 2}
---
name: windows-host
description: CPU, memory and disks, with an agent or over WinRM.
down: windows-connection
parameters:
- {name: cpu_warning, description: Percent., sets: [windows-cpu.thresholds.used_percent.warning]}
- {name: memory_warning, description: Percent., sets: [windows-memory.thresholds.used_percent.warning]}
- {name: memory_critical, description: Percent., sets: [windows-memory.thresholds.used_percent.critical]}
- {name: disk_warning, description: Percent., sets: [windows-disk.thresholds.used_percent.warning]}
- {name: disk_critical, description: Percent., sets: [windows-disk.thresholds.used_percent.critical]}
monitors:
- name: windows-cpu
  windows_resource: {type: cpu}
  timeout: 30s
  confirm: 5
  thresholds:
    used_percent: {warning: 90, recover: 80}
- name: windows-memory
  windows_resource: {type: memory}
  timeout: 30s
  confirm: 3
  thresholds:
    used_percent: {warning: 90, critical: 97, recover: 85}
- name: windows-disk
  windows_resource: {type: disk}
  timeout: 30s
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}
- name: windows-connection
  description: Fails if the host does not answer over WinRM.
  windows_resource: {type: memory}
  every: 20s
  timeout: 15s
  confirm: 2
---
name: snmp-switch
description: Ping, and the state, traffic and errors of ports.
down: switch-ping
discover: [network, interfaces, ping]
parameters:
- {name: ports, description: A pattern for the ports to monitor., sets: [switch-ports.include]}
- {name: skip_ports, description: A pattern for the ports to leave out., sets: [switch-ports.exclude]}
monitors:
- name: switch-ping
  ping: {count: 5}
  every: 30s
  timeout: 3s
  confirm: 2
  thresholds:
    loss_percent: {warning: 20}
- name: switch-ports
  snmp: {table: interfaces}
  timeout: 30s
  confirm: 2
  failure: warning
  thresholds:
    used_percent: {warning: 90, recover: 80}
    errors_per_second: {warning: 2}
---
name: snmp-ports
description: The state, traffic and errors of ports, without ping.
discover: [interfaces, no-agent]
parameters:
- {name: ports, description: A pattern for the ports to monitor., sets: [device-ports.include]}
- {name: skip_ports, description: A pattern for the ports to leave out., sets: [device-ports.exclude]}
monitors:
- name: device-ports
  snmp: {table: interfaces}
  exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
  timeout: 30s
  confirm: 2
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 90, recover: 80}
    errors_per_second: {warning: 2}
---
name: snmp-disks
description: A server's file systems, by SNMP.
discover: [storage, no-network, no-other, no-agent]
parameters:
- {name: disk_warning, description: Percent., sets: [device-disks.thresholds.used_percent.warning]}
- {name: disk_critical, description: Percent., sets: [device-disks.thresholds.used_percent.critical]}
- {name: reserve_percent, description: Percent., sets: [device-disks.snmp.reserve_percent]}
monitors:
- name: device-disks
  snmp: {table: storage}
  exclude: ^((?i:(physical|real) memory)|/dev(/shm)?|/(proc|sys)(/.*)?|(/var)?/run(/(lock|shm|netns|user|credentials|snapd|qemu|docker|containerd)(/.*)?)?|/var/lib/(docker|containers)/.*/shm)$
  timeout: 30s
  confirm: 2
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}
---
name: ping
description: The host answers ping.
down: host-ping
discover: [ping]
monitors:
- name: host-ping
  ping: {count: 5}
  every: 30s
  timeout: 3s
  confirm: 2
  thresholds:
    loss_percent: {warning: 20}
---
name: ssh
description: The SSH server answers with its usual host key.
discover: [ssh]
parameters:
- {name: port, sets: [ssh-port.tcp.port]}
monitors:
- name: ssh-port
  tcp: {port: 22, ssh: true}
  confirm: 2
---
name: rdp
description: The Remote Desktop port accepts connections.
discover: [rdp]
parameters:
- {name: port, sets: [rdp-port.tcp.port]}
monitors:
- name: rdp-port
  tcp: {port: 3389}
  confirm: 2
---
name: http
description: The web server answers without a server error.
discover: [http, no-nginx]
parameters:
- {name: page, description: The URL to request., sets: [http-page.http.url]}
monitors:
- name: http-page
  http: {url: "http://{{node.address}}/", status: [200, 204, 301, 302, 303, 307, 308, 401, 403, 404]}
  confirm: 2
---
name: smb
description: The file sharing port accepts connections.
discover: [smb]
monitors:
- name: smb-port
  tcp: {port: 445}
  confirm: 2
---
name: postgresql-port
description: PostgreSQL's port accepts connections. It needs no password.
discover: [postgresql]
monitors:
- name: postgresql-port
  tcp: {port: 5432}
  confirm: 2
---
name: snmp-health
description: Reboots, CPU, memory and sensors, by device profiles.
down: device-system
discover: [snmp]
parameters:
- {name: cpu_warning, description: Percent., sets: [device-cpu.thresholds.used_percent.warning]}
- {name: memory_warning, description: Percent., sets: [device-memory.thresholds.used_percent.warning]}
monitors:
- name: device-system
  snmp: {table: system}
  timeout: 30s
  confirm: 2
- name: device-cpu
  snmp: {table: cpu}
  timeout: 30s
  confirm: 5
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 90, recover: 80}
- name: device-memory
  snmp: {table: memory}
  timeout: 30s
  confirm: 5
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 95, recover: 90}
- name: device-sensors
  snmp: {table: sensors}
  timeout: 45s
  confirm: 2
  allow_empty: true
---
name: web-site
description: One page, its response time and its certificate.
parameters:
- {name: url, description: The page to check., variable: true}
- {name: contains, description: Text that the page must contain., sets: [web-page.http.contains]}
- {name: slow_ms, description: Response time that raises a warning., sets: [web-page.thresholds.latency_ms.warning]}
- {name: every, description: The interval of checks., sets: [web-page.every]}
- {name: insecure, description: "With true, any certificate is accepted.", sets: [web-page.http.insecure]}
monitors:
- name: web-page
  http: {url: "{{node.url}}"}
  every: 30s
  confirm: 2
  thresholds:
    latency_ms: {warning: 3000}
    certificate_days: {below: true, warning: 14}
---
name: postgresql
description: Connections, long transactions, transaction ID age, replication lag and database sizes. The user needs the role pg_monitor.
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: database, description: The database to connect to., sets: ["*.sql.database"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: connections_warning, description: "Percent of max_connections, without the reserved ones.", sets: [postgresql-connections.thresholds.used_percent.warning]}
- {name: transaction_seconds, description: Age of a transaction that raises a warning., sets: [postgresql-transactions.thresholds.oldest_seconds.warning]}
- {name: lag_seconds, description: Replication lag that raises a warning., sets: [postgresql-replication.thresholds.lag_seconds.warning]}
down: postgresql-connections
service: true
monitors:
- name: postgresql-connections
  sql:
    driver: postgres
    port: 5432
    database: postgres
    query: |-
      SELECT sum(numbackends) AS connections,
        round(100.0 * sum(numbackends) / (current_setting('max_connections')::int
          - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true)::int, 0)), 1) AS used_percent
      FROM pg_stat_database
  every: 30s
  confirm: 2
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
- name: postgresql-transactions
  runbook: "No data for oldest_seconds means that the user cannot see other sessions: GRANT pg_monitor TO the user."
  sql:
    driver: postgres
    port: 5432
    database: postgres
    query: |-
      SELECT CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(extract(epoch FROM clock_timestamp() - xact_start))), 0) END AS oldest_seconds,
        count(*) FILTER (WHERE wait_event_type = 'Lock') AS waiting
      FROM pg_stat_activity WHERE backend_type = 'client backend'
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
- name: postgresql-replication
  runbook: "No data on a standby means that it does not stream from its primary, or that the user lacks pg_monitor."
  sql:
    driver: postgres
    port: 5432
    database: postgres
    query: |-
      SELECT CASE WHEN NOT pg_is_in_recovery() THEN 0
        WHEN NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN NULL
        WHEN pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn() THEN 0
        ELSE round(extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp())) END AS lag_seconds,
        pg_is_in_recovery()::int AS standby
  confirm: 3
  failure: warning
  thresholds:
    lag_seconds: {warning: 300}
- name: postgresql-databases
  sql:
    driver: postgres
    port: 5432
    database: postgres
    key: datname
    query: |-
      SELECT datname, round(100.0 * age(datfrozenxid) / 2147483648, 1) AS wraparound_percent,
        CASE WHEN has_database_privilege(oid, 'connect') OR pg_has_role('pg_read_all_stats', 'usage') THEN pg_database_size(oid) END AS size_bytes
      FROM pg_database WHERE datallowconn
  every: 5m
  confirm: 2
  failure: warning
  thresholds:
    wraparound_percent: {warning: 50, critical: 75}
---
name: mariadb
description: Connections, long transactions and database sizes. The user needs the PROCESS and REFERENCES privileges.
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: connections_warning, description: Percent of max_connections., sets: [mariadb-connections.thresholds.used_percent.warning]}
- {name: transaction_seconds, description: Age of a transaction that raises a warning., sets: [mariadb-transactions.thresholds.oldest_seconds.warning]}
down: mariadb-connections
service: true
monitors:
- name: mariadb-connections
  sql:
    driver: mysql
    port: 3306
    query: |-
      SELECT variable_value + 0 AS connections, round(100 * variable_value / @@max_connections, 1) AS used_percent
      FROM information_schema.global_status WHERE variable_name = 'THREADS_CONNECTED'
  every: 30s
  confirm: 2
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
- name: mariadb-transactions
  sql:
    driver: mysql
    port: 3306
    query: |-
      SELECT coalesce(max(timestampdiff(SECOND, trx_started, convert_tz(now(), @@time_zone, 'SYSTEM'))), 0) AS oldest_seconds,
        coalesce(sum(trx_state = 'LOCK WAIT'), 0) AS waiting
      FROM information_schema.innodb_trx
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
- name: mariadb-databases
  description: Lists only the databases on which the user has a privilege.
  runbook: 'No data means that the user sees no database: GRANT REFERENCES ON *.* TO the user, which gives no access to rows.'
  sql:
    driver: mysql
    port: 3306
    key: name
    query: |-
      SELECT table_schema AS name, coalesce(sum(data_length + index_length), 0) AS size_bytes
      FROM information_schema.tables WHERE table_schema NOT IN ('information_schema', 'performance_schema') GROUP BY table_schema
  every: 5m
  timeout: 1m
  confirm: 2
  failure: warning
---
name: nginx
description: The server answers without a server error.
discover: [nginx]
parameters:
- {name: page, description: The URL to request., sets: [nginx-page.http.url]}
monitors:
- name: nginx-page
  http: {url: "http://{{node.address}}/", status: [200, 204, 301, 302, 303, 307, 308, 401, 403, 404]}
  every: 30s
  confirm: 2
  thresholds:
    latency_ms: {warning: 3000}
---
name: tls-certificate
description: The days until a port's certificate expires.
discover: [tls]
parameters:
- {name: port, sets: [tls-certificate.tcp.port]}
- {name: host, description: The name to connect to. By default the node's address., sets: [tls-certificate.tcp.host]}
- {name: insecure, description: "With false, the certificate must also be trusted and match the host.", sets: [tls-certificate.tcp.insecure]}
- {name: warning_days, sets: [tls-certificate.thresholds.certificate_days.warning]}
- {name: critical_days, sets: [tls-certificate.thresholds.certificate_days.critical]}
monitors:
- name: tls-certificate
  tcp: {port: 443, tls: true, insecure: true}
  every: 5m
  confirm: 2
  failure: warning
  thresholds:
    certificate_days: {below: true, warning: 21, critical: 7}
---
name: futago-host
description: A manager's host. Its API is ready, its certificate is valid, and its services run.
parameters:
- {name: ready, description: The URL of the manager's /readyz., sets: [futago-api.http.url]}
monitors:
- name: futago-api
  http: {url: "https://{{node.address}}:7700/readyz", status: [200], insecure: true}
  every: 30s
  confirm: 2
  thresholds:
    latency_ms: {warning: 1000}
    certificate_days: {below: true, warning: 21, critical: 7}
- name: futago-service
  systemd: {unit: futago.service}
  confirm: 2
- name: futago-data
  disk: {path: /var/lib/futago}
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}

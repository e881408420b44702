name: linux-host
description: CPU, memory, disks, network, failed units, RAID and crashes, from the agent.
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
  disk: {tmp: true, pools: true}
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}
    inodes_percent: {warning: 80, critical: 90, recover: 78}
- name: linux-network
  network: {}
  exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
  confirm: 3
  thresholds:
    errors_per_second: {warning: 2}
- name: linux-disk-io
  disk_io: {}
  exclude: ^(sr|fd|zram|nbd|zd|dm-)\d|^(sd|vd|xvd)[a-z]+\d+$|\dp\d+$
  allow_empty: true
- name: linux-system
  system: {}
- name: linux-units
  systemd_units: {}
  confirm: 2
- name: linux-raid
  raid: {}
- name: linux-bonds
  bonds: {}
  confirm: 2
- name: linux-mounts
  network_mounts: {}
  confirm: 2
---
name: postgresql
description: Connections, long transactions, transaction ID age, replication lag, WAL archiving, slots and database sizes. The user needs the role pg_monitor.
discover: [runs-postgres|runs-postmaster]
grant: |
  -- Run this in: sudo -u postgres psql
  CREATE USER {{user}};
  ALTER USER {{user}} PASSWORD {{password}};
  GRANT pg_monitor TO {{user}};
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: database, description: The database to connect to., sets: ["*.sql.database"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: connections_warning, description: "Percent of max_connections, without the reserved ones.", sets: [postgresql-connections.thresholds.used_percent.warning]}
- {name: transaction_seconds, description: Age of a transaction that raises a warning., sets: [postgresql-transactions.thresholds.oldest_seconds.warning]}
- {name: dump_seconds, description: Age of a dump that raises a warning., sets: [postgresql-transactions.thresholds.dump_seconds.warning]}
- {name: lag_seconds, description: Replication lag that raises a warning., sets: [postgresql-replication.thresholds.lag_seconds.warning]}
- {name: slot_bytes, description: WAL behind an inactive slot that raises a warning., sets: [postgresql-slots.thresholds.retained_bytes.warning]}
down: postgresql-connections
service: true
monitors:
- name: postgresql-connections
  rejected: warning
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
  confirm: 3
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
- name: postgresql-transactions
  rejected: warning
  sql:
    driver: postgres
    port: 5432
    database: postgres
    query: |-
      SELECT CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(age) FILTER (WHERE NOT is_dump)), 0) END AS oldest_seconds,
        coalesce(round(max(age) FILTER (WHERE is_dump)), 0) AS dump_seconds,
        count(*) FILTER (WHERE wait_event_type = 'Lock') AS waiting
      FROM (SELECT wait_event_type, extract(epoch FROM clock_timestamp() - xact_start) AS age,
          application_name IN ('pg_dump', 'pg_dumpall') AS is_dump
        FROM pg_stat_activity WHERE backend_type = 'client backend') AS sessions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
- name: postgresql-replication
  rejected: warning
  sql:
    driver: postgres
    port: 5432
    database: postgres
    query: |-
      SELECT CASE WHEN NOT pg_is_in_recovery() THEN 0
        WHEN NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN NULL
        WHEN pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn() THEN 0
        ELSE round(extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp())) END AS lag_seconds,
        CASE WHEN NOT pg_is_in_recovery() THEN 'not needed'
        WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) THEN 'connected' ELSE 'not connected to the primary' END AS replication,
        pg_is_in_recovery()::int AS standby
    require: {replication: ^(not needed|connected)$}
  confirm: 3
  failure: warning
  thresholds:
    lag_seconds: {warning: 300}
- name: postgresql-databases
  rejected: warning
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
- name: postgresql-archiving
  rejected: warning
  sql:
    driver: postgres
    port: 5432
    database: postgres
    # The server counts no failure if the command hangs or is missing. From version 12, it shows the files that wait.
    query: |-
      SELECT CASE WHEN current_setting('archive_mode') = 'off' OR pg_is_in_recovery() AND current_setting('archive_mode') <> 'always' THEN 'off'
        WHEN last_failed_time > coalesce(last_archived_time, '-infinity') THEN 'failing'
        WHEN current_setting('server_version_num')::int < 120000 OR last_archived_time > now() - interval '15 min' THEN 'working'
        WHEN query_to_xml($$SELECT name FROM pg_ls_archive_statusdir()
          WHERE name LIKE '%.ready' AND modification < now() - interval '15 min' LIMIT 1$$, false, true, '')::text <> '' THEN 'stalled'
        ELSE 'working' END AS archiving, failed_count AS failures
      FROM pg_stat_archiver
    require: {archiving: ^(off|working)$}
  confirm: 5
  failure: warning
- name: postgresql-slots
  rejected: warning
  sql:
    driver: postgres
    port: 5432
    database: postgres
    key: slot_name
    query: |-
      SELECT slot_name, CASE WHEN active THEN 0 ELSE coalesce(pg_wal_lsn_diff(
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn), 0) END AS retained_bytes
      FROM pg_replication_slots
  confirm: 3
  failure: warning
  allow_empty: true
  thresholds:
    retained_bytes: {warning: 1073741824}
---
name: mariadb
description: Connections, long transactions and database sizes. The user needs the PROCESS and REFERENCES privileges.
discover: [runs-mariadbd]
grant: |
  -- Run this in: sudo mariadb
  CREATE USER IF NOT EXISTS {{user}}@{{host}} IDENTIFIED BY {{password}};
  ALTER USER {{user}}@{{host}} IDENTIFIED BY {{password}};
  GRANT PROCESS, REFERENCES ON *.* TO {{user}}@{{host}};
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: socket, description: A Unix socket to use instead of the port., sets: ["*.sql.socket"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: connections_warning, description: Percent of max_connections., sets: [mariadb-connections.thresholds.used_percent.warning]}
- {name: transaction_seconds, description: Age of a transaction that raises a warning., sets: [mariadb-transactions.thresholds.oldest_seconds.warning]}
- {name: dump_seconds, description: Age of a dump that raises a warning., sets: [mariadb-transactions.thresholds.dump_seconds.warning]}
down: mariadb-connections
service: true
monitors:
- name: mariadb-connections
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    query: |-
      SELECT variable_value + 0 AS connections, round(100 * variable_value / @@max_connections, 1) AS used_percent
      FROM information_schema.global_status WHERE variable_name = 'THREADS_CONNECTED'
  every: 30s
  confirm: 3
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
- name: mariadb-transactions
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    query: |-
      SELECT coalesce(max(if(is_dump, 0, age)), 0) AS oldest_seconds, coalesce(max(if(is_dump, age, 0)), 0) AS dump_seconds,
        coalesce(sum(trx_state = 'LOCK WAIT'), 0) AS waiting
      FROM (SELECT trx_state, timestampdiff(SECOND, trx_started, convert_tz(now(), @@time_zone, 'SYSTEM')) AS age,
          trx_query LIKE 'SELECT /*!40001 SQL_NO_CACHE */%' AS is_dump
        FROM information_schema.innodb_trx
        UNION ALL SELECT 'LOCK WAIT', time, 0 FROM information_schema.processlist
        WHERE command IN ('Query', 'Execute') AND (state LIKE 'Waiting for % lock' OR state = 'Waiting for table flush')) AS transactions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
- name: mariadb-databases
  description: Lists only the databases on which the user has a privilege.
  rejected: warning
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
name: mariadb-replication
description: A replica of MariaDB receives and applies the changes of its primary.
discover: [runs-mariadbd]
grant: |
  -- Run this in: sudo mariadb
  CREATE USER IF NOT EXISTS {{user}}@{{host}} IDENTIFIED BY {{password}};
  ALTER USER {{user}}@{{host}} IDENTIFIED BY {{password}};
  GRANT REPLICA MONITOR ON *.* TO {{user}}@{{host}};
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: socket, description: A Unix socket to use instead of the port., sets: ["*.sql.socket"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: lag_seconds, description: Replication lag that raises a warning., sets: [mariadb-replication.thresholds.lag_seconds.warning]}
monitors:
- name: mariadb-replication
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    query: SHOW ALL REPLICAS STATUS
    key: Master_Host
    metrics: {lag_seconds: Seconds_Behind_Master}
    require: {Slave_IO_Running: ^Yes$, Slave_SQL_Running: ^Yes$}
  every: 30s
  confirm: 4
  allow_empty: true
  thresholds:
    lag_seconds: {warning: 300}
---
name: mysql
description: Connections, long transactions and database sizes of MySQL 8 or later. The user needs the PROCESS and REFERENCES privileges.
discover: [runs-mysqld]
grant: |
  -- Run this in: sudo mysql
  CREATE USER IF NOT EXISTS {{user}}@{{host}} IDENTIFIED BY {{password}};
  ALTER USER {{user}}@{{host}} IDENTIFIED BY {{password}};
  GRANT PROCESS, REFERENCES ON *.* TO {{user}}@{{host}};
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: socket, description: A Unix socket to use instead of the port., sets: ["*.sql.socket"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: connections_warning, description: Percent of max_connections., sets: [mysql-connections.thresholds.used_percent.warning]}
- {name: transaction_seconds, description: Age of a transaction that raises a warning., sets: [mysql-transactions.thresholds.oldest_seconds.warning]}
- {name: dump_seconds, description: Age of a dump that raises a warning., sets: [mysql-transactions.thresholds.dump_seconds.warning]}
down: mysql-connections
service: true
monitors:
- name: mysql-connections
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    # MariaDB may also run as mysqld. Each server runs only the comments that are meant for it.
    query: |-
      SELECT variable_value + 0 AS connections, round(100 * variable_value / @@max_connections, 1) AS used_percent
      FROM /*!80000 performance_schema.global_status */ /*M! information_schema.global_status */
      WHERE variable_name = 'THREADS_CONNECTED'
  every: 30s
  confirm: 3
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
- name: mysql-transactions
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    query: |-
      SELECT coalesce(max(if(is_dump, 0, age)), 0) AS oldest_seconds, coalesce(max(if(is_dump, age, 0)), 0) AS dump_seconds,
        coalesce(sum(trx_state = 'LOCK WAIT'), 0) AS waiting
      FROM (SELECT trx_state, timestampdiff(SECOND, trx_started, convert_tz(now(), @@time_zone, 'SYSTEM')) AS age,
          trx_query LIKE 'SELECT /*!40001 SQL_NO_CACHE */%' AS is_dump
        FROM information_schema.innodb_trx
        UNION ALL SELECT 'LOCK WAIT', time, 0 FROM information_schema.processlist
        WHERE command IN ('Query', 'Execute') AND (state LIKE 'Waiting for % lock' OR state = 'Waiting for table flush')) AS transactions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
- name: mysql-databases
  description: Lists only the databases on which the user has a privilege.
  rejected: warning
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
name: mysql-replication
description: A replica of MySQL receives and applies the changes of its primary.
discover: [runs-mysqld]
grant: |
  -- Run this in: sudo mysql
  CREATE USER IF NOT EXISTS {{user}}@{{host}} IDENTIFIED BY {{password}};
  ALTER USER {{user}}@{{host}} IDENTIFIED BY {{password}};
  GRANT REPLICATION CLIENT /*M!100509 , REPLICA MONITOR */ ON *.* TO {{user}}@{{host}};
parameters:
- {name: port, sets: ["*.sql.port"]}
- {name: socket, description: A Unix socket to use instead of the port., sets: ["*.sql.socket"]}
- {name: tls, description: true or false., sets: ["*.sql.tls"]}
- {name: lag_seconds, description: Replication lag that raises a warning., sets: [mysql-replication.thresholds.lag_seconds.warning]}
monitors:
- name: mysql-replication
  rejected: warning
  sql:
    driver: mysql
    port: 3306
    query: SHOW /*!80022 REPLICA */ /*M! ALL SLAVES */ STATUS
    key: Source_Host
    metrics: {lag_seconds: Seconds_Behind_Source}
    require: {Replica_IO_Running: ^Yes$, Replica_SQL_Running: ^Yes$}
  every: 30s
  confirm: 4
  allow_empty: true
  thresholds:
    lag_seconds: {warning: 300}
---
name: redis
description: Redis or Valkey answers, stays within its memory limit, saves its data and follows its master.
discover: [runs-redis-server|runs-valkey-server]
parameters:
- {name: port, sets: [redis-server.redis.port]}
- {name: socket, description: A Unix socket to use instead of the port., sets: [redis-server.redis.socket]}
- {name: tls, description: true or false., sets: [redis-server.redis.tls]}
- {name: memory_warning, description: "Percent of maxmemory, unless keys are evicted.", sets: [redis-server.thresholds.used_percent.warning]}
monitors:
- name: redis-server
  rejected: warning
  redis: {port: 6379}
  every: 30s
  confirm: 3
  thresholds:
    used_percent: {warning: 80, critical: 95, recover: 75}
---
name: web-site
description: One page, its response time and its certificate.
parameters:
- {name: url, description: The page to check., variable: true}
- {name: contains, description: Text that the page must contain., sets: [web-page.http.contains]}
- {name: slow_ms, description: Response time that raises a warning., sets: [web-page.thresholds.latency_ms.warning]}
- {name: every, description: The interval of checks., sets: [web-page.every]}
- {name: insecure, description: "With true, any certificate is accepted.", sets: [web-page.http.insecure]}
- {name: ca, description: PEM certificates to trust instead of the system's., sets: [web-page.http.ca]}
monitors:
- name: web-page
  http: {url: "{{node.url}}"}
  every: 30s
  confirm: 2
  thresholds:
    latency_ms: {warning: 3000}
    certificate_days: {below: true, warning: 14}
---
name: snmp-switch
description: Ping, and the state, traffic and errors of ports.
down: switch-ping
discover: [network, interfaces, ping]
parameters:
- {name: ports, description: A pattern for the ports to monitor., sets: [switch-ports.include]}
- {name: skip_ports, description: A pattern for the ports to leave out., sets: [switch-ports.exclude]}
- {name: important_ports, description: "A pattern for the names or descriptions of further ports whose lost link raises an alert.", sets: [switch-ports.snmp.important]}
monitors:
- name: switch-ping
  ping: {count: 5}
  every: 30s
  timeout: 3s
  confirm: 2
  thresholds:
    loss_percent: {warning: 20}
- name: switch-ports
  snmp: {table: interfaces, links: important}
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
- {name: important_ports, description: "A pattern for the names or descriptions of further ports whose lost link raises an alert.", sets: [device-ports.snmp.important]}
monitors:
- name: device-ports
  snmp: {table: interfaces, links: important}
  exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
  timeout: 30s
  confirm: 2
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 90, recover: 80}
    errors_per_second: {warning: 2}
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
  snmp: {table: sensors, all_states: true}
  timeout: 45s
  confirm: 2
  allow_empty: true

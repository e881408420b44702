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
- {name: wait_seconds, description: A client's wait for a lock or a standby that raises a warning., sets: [postgresql-transactions.thresholds.wait_seconds.warning]}
- {name: wait_critical_seconds, description: A client's wait that is critical., sets: [postgresql-transactions.thresholds.wait_seconds.critical]}
- {name: lag_seconds, description: Replication lag that raises a warning., sets: [postgresql-replication.thresholds.lag_seconds.warning]}
- {name: slot_bytes, description: WAL behind a slot that raises a warning., sets: [postgresql-slots.thresholds.retained_bytes.warning]}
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
    # A concurrent index build waits for a virtualxid, and other maintenance for a ShareUpdateExclusiveLock.
    # Only version 14 and later say when the wait for a lock began.
    # Clients may time out and try again, so a wait counts from the blocking session's last step if that is earlier.
    query: |-
      SELECT CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(age) FILTER (WHERE NOT is_dump)), 0) END AS oldest_seconds,
        CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(age) FILTER (WHERE is_dump)), 0) END AS dump_seconds,
        CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(waited)), 0) END AS wait_seconds,
        coalesce((array_agg(cause ORDER BY waited DESC) FILTER (WHERE waited > 0))[1], '') AS cause
      FROM (SELECT extract(epoch FROM clock_timestamp() - xact_start) AS age,
          application_name IN ('pg_dump', 'pg_dumpall') AS is_dump,
          CASE WHEN wait_event = 'SyncRep' THEN extract(epoch FROM clock_timestamp() - query_start)
            WHEN is_blocked THEN extract(epoch FROM clock_timestamp() - least(coalesce((SELECT min((to_jsonb(l) ->> 'waitstart')::timestamptz)
              FROM pg_locks AS l WHERE l.pid = a.pid AND NOT l.granted), query_start),
              (SELECT min(b.state_change) FROM pg_stat_activity AS b
                WHERE b.pid = ANY (pg_blocking_pids(a.pid)) AND b.backend_type = 'client backend' AND b.xact_start IS NOT NULL))) END AS waited,
          CASE WHEN wait_event = 'SyncRep' THEN 'commits wait for the synchronous standby ' || current_setting('synchronous_standby_names')
            WHEN is_blocked THEN 'session ' || pid || ' waits for ' || coalesce((
              SELECT concat('session ', b.pid, ' of ', b.usename, ' (', concat_ws(', ', nullif(b.application_name, ''), b.state), ')')
              FROM pg_stat_activity AS b WHERE b.pid = ANY (pg_blocking_pids(a.pid)) ORDER BY b.xact_start LIMIT 1), 'a prepared transaction') END AS cause
        FROM (SELECT *, wait_event_type = 'Lock' AND wait_event NOT IN ('advisory', 'virtualxid')
            AND pid NOT IN (SELECT pid FROM pg_locks WHERE NOT granted AND mode = 'ShareUpdateExclusiveLock') AS is_blocked
          FROM pg_stat_activity WHERE backend_type = 'client backend') AS a) AS sessions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
    wait_seconds: {warning: 120, critical: 600}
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
        CASE WHEN NOT pg_is_in_recovery() AND current_setting('synchronous_standby_names') <> ''
          AND current_setting('synchronous_commit') NOT IN ('off', 'local')
          AND (SELECT count(*) FROM pg_stat_replication WHERE coalesce(sync_state, 'hidden') <> 'async')
            < coalesce(substring(current_setting('synchronous_standby_names') FROM '([0-9]+) *[(]')::int, 1)
          THEN 'without its synchronous standby'
        WHEN NOT pg_is_in_recovery() THEN 'not needed'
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
    # Only version 13 and later have wal_status. A slot without restart_lsn holds nothing, unless it is lost.
    query: |-
      SELECT slot_name, CASE WHEN is_lost THEN 'lost' ELSE 'usable' END AS slot,
        CASE WHEN is_lost THEN NULL WHEN restart_lsn IS NULL THEN 0 ELSE greatest(0, pg_wal_lsn_diff(
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn)) END AS retained_bytes
      FROM (SELECT slot_name, restart_lsn, to_jsonb(s) ->> 'wal_status' = 'lost' OR to_jsonb(s) ->> 'conflicting' = 'true'
          OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL AS is_lost
        FROM pg_replication_slots AS s) AS slots
    require: {slot: ^usable$}
  confirm: 3
  failure: warning
  allow_empty: true
  thresholds:
    retained_bytes: {warning: 1073741824}
- name: postgresql-limits
  rejected: warning
  sql:
    driver: postgres
    port: 5432
    database: postgres
    key: datname
    # A limit of 0 closes a database on purpose. Only pg_monitor sees which sessions are clients.
    query: |-
      SELECT datname, round(100.0 * (SELECT count(*) FROM pg_stat_activity AS a
        WHERE a.datid = d.oid AND coalesce(a.backend_type, 'client backend') = 'client backend') / datconnlimit, 1) AS used_percent
      FROM pg_database AS d WHERE datallowconn AND datconnlimit > 0
  confirm: 3
  failure: warning
  allow_empty: true
  thresholds:
    used_percent: {warning: 95}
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
- {name: wait_seconds, description: A client's wait for a lock or a standby that raises a warning., sets: [mariadb-transactions.thresholds.wait_seconds.warning]}
- {name: wait_critical_seconds, description: A client's wait that is critical., sets: [mariadb-transactions.thresholds.wait_seconds.critical]}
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
        coalesce(max(waited), 0) AS wait_seconds,
        coalesce(substring_index(group_concat(if(waited > 0, cause, NULL) ORDER BY waited DESC SEPARATOR '|'), '|', 1), '') AS cause
      FROM (SELECT timestampdiff(SECOND, trx_started, convert_tz(now(), @@time_zone, 'SYSTEM')) AS age,
          trx_query LIKE 'SELECT /*!40001 SQL_NO_CACHE */%' AS is_dump,
          greatest(timestampdiff(SECOND, trx_wait_started, convert_tz(now(), @@time_zone, 'SYSTEM')), coalesce(NULL /*M! , (SELECT max(p.time)
            FROM information_schema.innodb_lock_waits AS w JOIN information_schema.innodb_trx AS b ON b.trx_id = w.blocking_trx_id
            JOIN information_schema.processlist AS p ON p.id = b.trx_mysql_thread_id
            WHERE w.requesting_trx_id = t.trx_id AND p.command IN ('Sleep', 'Query', 'Execute')) */, 0)) AS waited,
          concat_ws(' of session ', concat('session ', trx_mysql_thread_id, ' waits for a row lock'), NULL /*M! , (SELECT min(b.trx_mysql_thread_id)
            FROM information_schema.innodb_lock_waits AS w JOIN information_schema.innodb_trx AS b ON b.trx_id = w.blocking_trx_id
            WHERE w.requesting_trx_id = t.trx_id AND b.trx_state <> 'LOCK WAIT') */) AS cause
        FROM information_schema.innodb_trx AS t
        UNION ALL SELECT 0, 0, time, concat('session ', id, ' is ', lower(state)) FROM information_schema.processlist
        WHERE command IN ('Query', 'Execute')
          AND (state LIKE 'Waiting for % lock' OR state LIKE 'Waiting for semi-sync ACK%' OR state = 'Waiting for table flush')) AS transactions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
    wait_seconds: {warning: 120, critical: 600}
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
- {name: wait_seconds, description: A client's wait for a lock or a standby that raises a warning., sets: [mysql-transactions.thresholds.wait_seconds.warning]}
- {name: wait_critical_seconds, description: A client's wait that is critical., sets: [mysql-transactions.thresholds.wait_seconds.critical]}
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
    # Clients may time out and try again, so a wait counts from the blocking session's last step if that is earlier.
    # MySQL names that session only to an account that may read locked values. So its wait counts from the latest
    # step of any session that may block it: one that has locks, does not wait itself, and was there before the wait.
    query: |-
      SELECT coalesce(max(if(is_dump, 0, age)), 0) AS oldest_seconds, coalesce(max(if(is_dump, age, 0)), 0) AS dump_seconds,
        coalesce(max(waited), 0) AS wait_seconds,
        coalesce(substring_index(group_concat(if(waited > 0, cause, NULL) ORDER BY waited DESC SEPARATOR '|'), '|', 1), '') AS cause
      FROM (SELECT timestampdiff(SECOND, trx_started, convert_tz(now(), @@time_zone, 'SYSTEM')) AS age,
          trx_query LIKE 'SELECT /*!40001 SQL_NO_CACHE */%' AS is_dump,
          greatest(timestampdiff(SECOND, trx_wait_started, convert_tz(now(), @@time_zone, 'SYSTEM')), coalesce(NULL /*M! , (SELECT max(p.time)
            FROM information_schema.innodb_lock_waits AS w JOIN information_schema.innodb_trx AS b ON b.trx_id = w.blocking_trx_id
            JOIN information_schema.processlist AS p ON p.id = b.trx_mysql_thread_id
            WHERE w.requesting_trx_id = t.trx_id AND p.command IN ('Sleep', 'Query', 'Execute')) */ /*!80000 , (SELECT min(p.time)
            FROM information_schema.innodb_trx AS b JOIN information_schema.processlist AS p ON p.id = b.trx_mysql_thread_id
            WHERE b.trx_lock_structs > 0 AND b.trx_state <> 'LOCK WAIT' AND b.trx_started <= t.trx_wait_started
              AND p.command IN ('Sleep', 'Query', 'Execute')) */, 0)) AS waited,
          concat_ws(' of session ', concat('session ', trx_mysql_thread_id, ' waits for a row lock'), NULL /*M! , (SELECT min(b.trx_mysql_thread_id)
            FROM information_schema.innodb_lock_waits AS w JOIN information_schema.innodb_trx AS b ON b.trx_id = w.blocking_trx_id
            WHERE w.requesting_trx_id = t.trx_id AND b.trx_state <> 'LOCK WAIT') */ /*!80000 , (SELECT group_concat(b.trx_mysql_thread_id ORDER BY b.trx_started SEPARATOR ' or ')
            FROM information_schema.innodb_trx AS b
            WHERE b.trx_lock_structs > 0 AND b.trx_state <> 'LOCK WAIT' AND b.trx_started <= t.trx_wait_started) */) AS cause
        FROM information_schema.innodb_trx AS t
        UNION ALL SELECT 0, 0, time, concat('session ', id, ' is ', lower(state)) FROM information_schema.processlist
        WHERE command IN ('Query', 'Execute')
          AND (state LIKE 'Waiting for % lock' OR state LIKE 'Waiting for semi-sync ACK%' OR state = 'Waiting for table flush')) AS transactions
  confirm: 2
  failure: warning
  thresholds:
    oldest_seconds: {warning: 3600}
    dump_seconds: {warning: 21600}
    wait_seconds: {warning: 120, critical: 600}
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
  thresholds:
    load_percent: {warning: 90, critical: 100, recover: 85}
    runtime_minutes: {below: true, warning: 5, critical: 2, recover: 6}
  overrides:
  - {key: Battery, thresholds: {celsius: {warning: 45, critical: 60, recover: 43}}}
  - {key: Battery temperature, thresholds: {celsius: {warning: 45, critical: 60, recover: 43}}}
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
    certificate_days: {below: true, warning: 21, critical: 7}

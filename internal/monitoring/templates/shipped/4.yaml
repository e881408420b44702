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
    query: |-
      SELECT CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(age) FILTER (WHERE NOT is_dump)), 0) END AS oldest_seconds,
        CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN coalesce(round(max(age) FILTER (WHERE is_dump)), 0) END AS dump_seconds,
        CASE WHEN pg_has_role('pg_read_all_stats', 'usage')
        THEN count(*) FILTER (WHERE wait_event_type = 'Lock') END AS waiting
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

# Alerts for clusters managed by Matriarch. The `for` durations leave time for automatic recovery.
groups:
  - name: matriarch
    rules:
      - alert: ClusterWithoutLeader
        expr: max by (cls) (patroni_primary) == 0 unless max by (cls) (patroni_standby_leader) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cls }} has no primary and accepts no writes"
          description: "Run `matriarch explain {{ $labels.cls }}` to see why no replica was promoted."
          runbook: "docs/runbook.md#clusterwithoutleader"

      # The exporter outlives the agent, so the first part needs no orchestrator.
      - alert: PrimaryWithoutAgent
        expr: >
          count by (cls) (pg_in_recovery == 0 unless on (cls, ins) patroni_primary)
          or max by (cls) (matriarch_risk_findings{about="agent"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A primary of {{ $labels.cls }} runs without its agent, or may"
          description: "Nothing restarts its PostgreSQL or sidecars, or changes its synchronous standbys. Run `matriarch list {{ $labels.cls }}`."
          runbook: "docs/runbook.md#primarywithoutagent"

      - alert: CaExpires
        expr: min(matriarch_ca_not_after_seconds) - time() < 180 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The CA expires in {{ $value | humanizeDuration }}, and with it every certificate that it has issued"
          description: "A CA is not renewed. Change it as docs/security.md describes."
          runbook: "docs/runbook.md#caexpires"

      - alert: WebhookFailing
        expr: max by (webhook) (matriarch_webhook_failing_seconds) > 300
        labels: { severity: warning }
        annotations:
          summary: "The endpoint of webhook {{ $labels.webhook }} has accepted no event for {{ $value | humanizeDuration }}"
          description: "Its events wait in the journal. The orchestrator's log has the reason."
          runbook: "docs/runbook.md#webhookfailing"

      - alert: FailoverRefused
        expr: increase(matriarch_failover_refusals_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cls }} lost its primary and no replica is eligible for promotion"
          description: "Every replica lags by more than pg_rpo or is excluded from promotion. `matriarch failover {{ $labels.cls }} --force` promotes the most advanced one and accepts the data loss."
          runbook: "docs/runbook.md#failoverrefused"

      - alert: PrimaryLacksWal
        expr: max by (cls, ins) (matriarch_instance_keeps_data) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.ins }} keeps its data: it has WAL that the primary lacks and that no decision gave up"
          description: "Run `matriarch list {{ $labels.cls }}` for the range, and for the commands that promote or discard that copy."
          runbook: "docs/runbook.md#primarylackswal"

      - alert: OperationOverdue
        expr: max by (cls, kind) (matriarch_operation_overdue) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "An operation of {{ $labels.cls }} ({{ $labels.kind }}) is past its deadline"
          description: "Run `matriarch operations {{ $labels.cls }}` for what it waits for, and for the commands that end it."
          runbook: "docs/runbook.md#operationoverdue"

      - alert: StorageDamaged
        expr: max by (cls, ins) (max_over_time(matriarch_instance_damaged[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.ins }} could not read or replay its own WAL"
          description: "`matriarch events {{ $labels.cls }}` has the error. A standby is repaired automatically; check the host's disk."
          runbook: "docs/runbook.md#storagedamaged"

      - alert: LeaderChanged
        expr: increase(matriarch_failovers_total[10m]) > 0
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.cls }} has failed over"
          description: "Run `matriarch explain {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#leaderchanged"

      - alert: ClusterNotWhole
        expr: sum by (cls) (matriarch_instances{state!~"running|streaming|in archive recovery"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} instances of {{ $labels.cls }} are neither primary nor streaming"
          description: "Run `matriarch list {{ $labels.cls }}` and read the STATE and NOTE columns."
          runbook: "docs/runbook.md#clusternotwhole"

      - alert: FailoverWouldFail
        expr: max by (cls) (matriarch_risk_findings{about="failover"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cls }} could not fail over automatically now"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#failoverwouldfail"

      - alert: PrimaryAlone
        expr: max by (cls) (matriarch_risk_findings{about="alone"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The primary of {{ $labels.cls }} commits without a synchronous standby"
          description: "New commits may be on one host only, and no automatic failover happens. Run `matriarch list {{ $labels.cls }}`."
          runbook: "docs/runbook.md#primaryalone"

      - alert: SiteLinkBroken
        expr: max by (cls) (matriarch_risk_findings{about="site-link"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "No WAL is streamed between {{ $labels.cls }} and its other site"
          description: "Run `matriarch site status {{ $labels.cls }}` for the lag and the reason."
          runbook: "docs/runbook.md#sitelinkbroken"

      - alert: SiteNeedsOperator
        expr: max by (cls) (matriarch_risk_findings{about="site-role"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cls }} is fenced, or both sites accept writes, or neither does"
          description: "Run `matriarch risk {{ $labels.cls }}` for which it is."
          runbook: "docs/runbook.md#siteneedsoperator"

      - alert: NoStandbyInOtherZone
        expr: max by (cls) (matriarch_risk_findings{about="zones"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cls }} has no synchronous standby outside the primary's zone"
          description: "Commits wait, or are in one zone only. Run `matriarch risk {{ $labels.cls }}`."
          runbook: "docs/runbook.md#nostandbyinotherzone"

      - alert: FailoverWouldBeSlow
        expr: max by (cls) (matriarch_risk_findings{about="successor"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A failover of {{ $labels.cls }} would not restore writes promptly"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#failoverwouldbeslow"

      - alert: HostHasCondition
        expr: max by (cls) (matriarch_risk_findings{about="condition"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A login, service or sidecar of {{ $labels.cls }} is failing"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#hosthascondition"

      - alert: FailoverWouldLoseSlots
        expr: max by (cls) (matriarch_risk_findings{about="slots"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A failover of {{ $labels.cls }} would lose replication slots"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#failoverwouldloseslots"

      - alert: SlotAtRisk
        expr: max by (cls, about) (matriarch_risk_findings{about=~"slot-nearly-lost|slot-retains-wal|slot-holds-vacuum"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A replication slot of {{ $labels.cls }} needs attention: {{ $labels.about }}"
          description: "Run `matriarch risk {{ $labels.cls }}` for the slot and the cure."
          runbook: "docs/runbook.md#slotatrisk"

      - alert: ConsumerNeedsResync
        expr: max by (cls) (matriarch_risk_findings{about=~"slot-lost|consumers"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "A consumer of {{ $labels.cls }} has lost its slot, or may be ahead of the primary"
          description: "Run `matriarch risk {{ $labels.cls }}` for the slot and the cure."
          runbook: "docs/runbook.md#consumerneedsresync"

      - alert: BackupAtRisk
        expr: max by (cls) (matriarch_risk_findings{about="backup"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cls }} has no recent backup, or its WAL is not archived"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#backupatrisk"

      - alert: ArchiveGap
        expr: max by (cls) (matriarch_risk_findings{about="archive-gap"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "The WAL archive of {{ $labels.cls }} has a gap"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#archivegap"

      - alert: DrillFailed
        expr: max by (cls) (matriarch_risk_findings{about="drill"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "The last restore drill of {{ $labels.cls }} failed, or one is overdue"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#drillfailed"

      - alert: PagesDamaged
        expr: max by (cls) (matriarch_risk_findings{about="pages"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "A member of {{ $labels.cls }} has damaged pages"
          description: "Run `matriarch risk {{ $labels.cls }}` for the reason."
          runbook: "docs/runbook.md#pagesdamaged"

      - alert: MemberDiffers
        expr: max by (cls) (matriarch_risk_findings{about="hosts"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A member of {{ $labels.cls }} sorts differently, or lacks the files of an extension"
          description: "Run `matriarch risk {{ $labels.cls }}` for what differs."
          runbook: "docs/runbook.md#memberdiffers"

      - alert: OrchestratorDown
        expr: up{job="matriarch"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The orchestrator on {{ $labels.instance }} is unreachable"
          description: "PostgreSQL keeps running. While all orchestrators are down the agents fail over, some seconds later, and no certificate is renewed."
          runbook: "docs/runbook.md#orchestratordown"

  - name: postgresql
    rules:
      - alert: PostgresDown
        expr: pg_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "PostgreSQL instance {{ $labels.ins }} is down on {{ $labels.ip }}"
          runbook: "docs/runbook.md#postgresdown"

      - alert: TargetDown
        expr: up{job="pgsql"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }} of {{ $labels.ins }}"
          runbook: "docs/runbook.md#targetdown"

      - alert: ReplicaDoesNotStream
        expr: patroni_replica == 1 and patroni_postgres_streaming == 0 unless patroni_postgres_in_archive_recovery == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Replica {{ $labels.ins }} is running but not streaming WAL"
          runbook: "docs/runbook.md#replicadoesnotstream"

      - alert: ReplicaBehind
        expr: pg_stat_replication_pg_wal_lsn_diff > 256 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Replication lag of {{ $labels.application_name }} behind {{ $labels.ins }} is {{ $value | humanize1024 }}B (threshold 256 MiB)"
          runbook: "docs/runbook.md#replicabehind"

      - alert: SlotKeepsWal
        expr: pg_replication_slots_pg_wal_lsn_diff > 2 * 1024 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Replication slot {{ $labels.slot_name }} retains {{ $value | humanize1024 }}B of WAL on {{ $labels.ins }} (threshold 2 GiB)"
          runbook: "docs/runbook.md#slotkeepswal"

      - alert: DiskFilling
        expr: matriarch_disk_full_in_seconds < 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.disk }} disk of {{ $labels.ins }} will be full in about {{ $value | humanizeDuration }} (cause: {{ $labels.cause }})"
          runbook: "docs/runbook.md#diskfilling"

      - alert: DiskSpaceLow
        expr: matriarch_disk_full_in_seconds{cause!=""} >= 24 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Free space is low on the {{ $labels.disk }} disk of {{ $labels.ins }} (cause: {{ $labels.cause }})"
          runbook: "docs/runbook.md#diskspacelow"

      - alert: WritesRefused
        expr: matriarch_disk_writes_refused == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.ins }} refuses writes: its {{ $labels.disk }} disk is almost full (cause: {{ $labels.cause }})"
          description: "Run `matriarch risk {{ $labels.cls }}` for the free space at which writes resume."
          runbook: "docs/runbook.md#writesrefused"

      - alert: TransactionIdWraparound
        expr: max by (cls, datname) (pg_wraparound_xid_age) > 1e9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The oldest transaction ID of {{ $labels.datname }} in {{ $labels.cls }} has age {{ $value | humanize }}; writes fail at 2.1G"
          description: "End old transactions and prepared transactions, drop unused replication slots, then VACUUM that database."
          runbook: "docs/runbook.md#transactionidwraparound"

      - alert: TransactionIdWraparoundImminent
        expr: max by (cls, datname) (pg_wraparound_xid_age) > 1.7e9
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The oldest transaction ID of {{ $labels.datname }} in {{ $labels.cls }} has age {{ $value | humanize }}; writes fail at 2.1G"
          description: "End old transactions and prepared transactions, drop unused replication slots, then VACUUM that database."
          runbook: "docs/runbook.md#transactionidwraparoundimminent"

      - alert: MultixactWraparound
        expr: max by (cls, datname) (pg_wraparound_multixact_age) > 1e9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The oldest multixact ID of {{ $labels.datname }} in {{ $labels.cls }} has age {{ $value | humanize }}; writes fail at 2.1G"
          description: "End old transactions and prepared transactions, drop unused replication slots, then VACUUM that database."
          runbook: "docs/runbook.md#multixactwraparound"

      - alert: MultixactWraparoundImminent
        expr: max by (cls, datname) (pg_wraparound_multixact_age) > 1.7e9
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The oldest multixact ID of {{ $labels.datname }} in {{ $labels.cls }} has age {{ $value | humanize }}; writes fail at 2.1G"
          description: "End old transactions and prepared transactions, drop unused replication slots, then VACUUM that database."
          runbook: "docs/runbook.md#multixactwraparoundimminent"

      - alert: ConnectionsNearlyUsedUp
        expr: sum by (cls, ins, ip) (pg_stat_activity_count) > 0.9 * max by (cls, ins, ip) (pg_settings_max_connections)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.ins }} has {{ $value }} connections, over 90% of max_connections"
          runbook: "docs/runbook.md#connectionsnearlyusedup"

      - alert: LongTransaction
        expr: max by (cls, ins, ip, datname) (pg_stat_activity_max_tx_duration{state=~"active|idle in transaction"}) > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A transaction in {{ $labels.datname }} on {{ $labels.ins }} has been open for {{ $value | humanizeDuration }}"
          runbook: "docs/runbook.md#longtransaction"

      - alert: LongLockWait
        expr: max by (cls, ins, ip, datname) (pg_lock_wait_longest_seconds) > 10
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A session in {{ $labels.datname }} on {{ $labels.ins }} has waited {{ $value | humanizeDuration }} for a lock"
          description: "Run `matriarch activity {{ $labels.cls }}` for the session that blocks it."
          runbook: "docs/runbook.md#longlockwait"

      # The age falls whenever the oldest holder ends. The ratio is autovacuum's default scale factor.
      - alert: VacuumHeldBack
        expr: >
          max by (cls, ins, ip, holder) (pg_vacuum_horizon_xid_age > 0 and resets(pg_vacuum_horizon_xid_age[5m]) == 0)
          and on (cls, ins) matriarch_table_dead_rows / clamp_min(matriarch_table_live_rows, 200000) > 0.2
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "VACUUM on {{ $labels.ins }} cannot remove the dead rows of the last {{ $value | humanize }} transactions (holder: {{ $labels.holder }})"
          description: "Run `matriarch activity {{ $labels.cls }}` for the holder, and add `--tables` for the tables."
          runbook: "docs/runbook.md#vacuumheldback"

      - alert: DeadRowsAccumulate
        expr: >
          max by (cls, ins, ip, datname, schemaname, relname) (matriarch_table_dead_rows
          and matriarch_table_dead_rows / clamp_min(matriarch_table_live_rows, 200000) > 0.5)
        for: 60m
        labels: { severity: warning }
        annotations:
          summary: "Table {{ $labels.schemaname }}.{{ $labels.relname }} of {{ $labels.datname }} in {{ $labels.cls }} has {{ $value | humanize }} dead rows that VACUUM has not removed"
          description: "Run `matriarch activity {{ $labels.cls }} --tables`."
          runbook: "docs/runbook.md#deadrowsaccumulate"

      - alert: DataDamaged
        expr: pg_stat_database_checksum_failures > 0
        labels: { severity: critical }
        annotations:
          summary: "Data checksum failures in {{ $labels.datname }} on {{ $labels.ins }}"
          description: "If this is the primary, run `matriarch switchover {{ $labels.cls }}`. Then run `matriarch reinit {{ $labels.cls }} {{ $labels.ins }}`."
          runbook: "docs/runbook.md#datadamaged"

      - alert: ArchivingFails
        expr: increase(pg_stat_archiver_failed_count[15m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "WAL archiving is failing on {{ $labels.ins }}; WAL accumulates in pg_wal"
          runbook: "docs/runbook.md#archivingfails"

  - name: tls
    rules:
      - alert: InstanceCertificateNotRenewed
        expr: >
          matriarch_instance_certificate_not_after_seconds - time()
          < clamp_max((matriarch_instance_certificate_not_after_seconds - matriarch_instance_certificate_not_before_seconds) / 4, 30 * 86400)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.service }} on {{ $labels.ins }} expires in {{ $value | humanizeDuration }}"
          description: "An issued certificate is renewed when half of its validity has passed, if an orchestrator reaches the host and the cluster is not paused with --hands-off. Your own ssl_cert_file is not renewed."
          runbook: "docs/runbook.md#instancecertificatenotrenewed"

      - alert: InstanceCertificateExpires
        expr: >
          matriarch_instance_certificate_not_after_seconds - time()
          < clamp_max((matriarch_instance_certificate_not_after_seconds - matriarch_instance_certificate_not_before_seconds) / 10, 7 * 86400)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.service }} on {{ $labels.ins }} has expired or is about to"
          description: "Clients that verify it, and standbys, cannot open new connections after that. Start an orchestrator; see docs/security.md#renewal-and-expiry."
          runbook: "docs/runbook.md#instancecertificateexpires"

  - name: haproxy
    rules:
      - alert: ServiceLeadsNowhere
        expr: haproxy_backend_status{state="UP", proxy!="matriarch_cancel"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "HAProxy backend {{ $labels.proxy }} on {{ $labels.ip }} has no healthy servers"
          runbook: "docs/runbook.md#serviceleadsnowhere"

  - name: pgbouncer
    rules:
      - alert: PoolerDown
        expr: pgbouncer_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "PgBouncer ({{ $labels.pooler }}) of {{ $labels.ins }} is down on {{ $labels.ip }}"
          runbook: "docs/runbook.md#poolerdown"

      - alert: ClientsWaitForServers
        expr: max by (cls, ins, ip, database) (pgbouncer_pools_client_maxwait_seconds) > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Clients of {{ $labels.database }} have waited over 10 s for a server connection in PgBouncer on {{ $labels.ins }}"
          description: "The pool is exhausted (see `SHOW POOLS`), or PostgreSQL is unreachable."
          runbook: "docs/runbook.md#clientswaitforservers"

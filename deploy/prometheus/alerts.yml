# Alert rules for Prometheus. One job is one cluster, and its name begins with "capstan" (docs/operate/monitoring.md).
# critical: requests fail, or data is at risk. warning: the cluster still serves.
#   promtool test rules alerts-test.yml
groups:
  - name: capstan-nodes
    rules:
      - alert: CapstanNotScraped
        expr: absent(up{job=~"capstan.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus knows no Capstan node, so no other alert can fire.
          description: Check that the nodes exist, and that the name of their scrape job begins with "capstan".

      - alert: CapstanNodeDown
        expr: up{job=~"capstan.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes."
          description: >-
            `capstan status` shows whether the other nodes hear it. If not, start it again. If they do, check the
            certificates with `capstan cert show`, and the grant of the scraping user with `capstan user list`.

      - alert: CapstanHalfOfNodesDown
        expr: avg by (job) (up{job=~"capstan.*"}) <= 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: At least half of the nodes of {{ $labels.job }} do not answer scrapes.
          description: >-
            Start them on their data folders. `capstan status` shows which shards have no majority. If the folders are
            lost, follow "After losing a majority" in docs/operate/operations.md.

      - alert: CapstanNodeUnreachable
        expr: count by (job, member) (capstan_member_state == 2)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is considered dead by {{ $value }} of the other nodes."
          description: "`capstan status` shows whether the node is down or a link is cut. Start the node, or repair the link."

      - alert: CapstanLinkBroken
        expr: capstan_link_broken == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The link from {{ $labels.instance }} to {{ $labels.member }} is broken.
          description: "`capstan status` shows how, and which node relays its messages. Stop no node until the link is repaired."

      - alert: CapstanNodeRestartsOften
        expr: changes(process_start_time_seconds{job=~"capstan.*"}[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes."
          description: The last lines of its log before each restart say why. If there are none, check whether the system killed it for lack of memory.

      - alert: CapstanSeveralClusters
        expr: count by (job) (count by (job, cluster) (capstan_node_info)) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The nodes of {{ $labels.job }} belong to {{ $value }} clusters.
          description: >-
            Clients may write to the wrong one. The label cluster of capstan_node_info shows which nodes belong
            together. Stop those that founded a cluster by mistake, or scrape each cluster in a job of its own.

      # A few refusals are normal when a node restarts.
      - alert: CapstanMessagesRefused
        expr: rate(capstan_network_frames_refused_total[2m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing messages, for example because another node's clock is ahead."
          description: >-
            The log event capstan.frame.refused gives the reason. `capstan status` names a node whose clock is ahead:
            correct its clock, then restart it.

      - alert: CapstanClockSettingDiffers
        expr: max by (job) (capstan_clock_uncertainty_seconds) > min by (job) (capstan_clock_uncertainty_seconds > 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The nodes of {{ $labels.job }} have different values of clock.max_error.
          description: Guarantees rely on one value. Set the same on all nodes, and restart them one by one.

      # Two clocks may differ by twice clock.max_error before a guarantee is at risk.
      - alert: CapstanClocksDiffer
        expr: capstan_clock_behind_seconds > capstan_clock_uncertainty_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} is at least {{ $value | humanizeDuration }} behind another node's.
          description: >-
            If all nodes but one report this, that one is ahead. `capstan doctor` compares the clocks. Repair the
            machine's time service.

      - alert: CapstanUpgradeUnfinished
        expr: min by (job) (capstan_cluster_version) < max by (job) (capstan_cluster_version_supported)
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has been at cluster version {{ $value }} for a week, although it runs a newer program."
          description: "`capstan upgrade status` shows what is left to do."

      - alert: CapstanCertificateExpires
        expr: capstan_certificate_remaining_seconds < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: "`capstan cert show` names it. Renew it; the node loads the new files without a restart."

      - alert: CapstanTlsFails
        expr: rate(capstan_network_connections_refused_total{reason="tls"}[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: TLS handshakes keep failing on the {{ $labels.port }} port of {{ $labels.instance }}.
          description: >-
            The log event capstan.connection.refused gives the address and the reason. `capstan cert show` shows whether
            a certificate has expired.

  - name: capstan-replication
    rules:
      - alert: CapstanShardWithoutLeader
        expr: max by (job, table, shard) (capstan_replication_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No replica of shard {{ $labels.shard }} knows a leader, so it refuses writes.
          description: It has probably lost its majority. `capstan status` names its table and the missing nodes; start them.

      # Also covers the replicas that have no series of their own.
      - alert: CapstanReplicasWithoutLeader
        expr: capstan_shard_without_leader > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} know no leader."
          description: "`capstan status` shows whether this node is cut off, or the shards have lost their majority."

      - alert: CapstanShardsUnderReplicated
        expr: |
          count by (job, follower) (
            capstan_replication_follower_lag
            and on (job, instance, follower) label_replace(capstan_member_state == 2, "follower", "$1", "member", "(.*)")
          )
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards have lacked their replica on {{ $labels.follower }} for 15 minutes."
          description: >-
            Another failure may stop them. Start the node. If its disk is lost, start a node with a new name and run
            `capstan node replace {{ $labels.follower }} --with NEW`.

      - alert: CapstanContinuousBackupBehind
        expr: min by (job, name) (capstan_backup_age_seconds{continuous="true"}) > 60
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The last moment that backup {{ $labels.name }} can restore is {{ $value | humanizeDuration }} old.
          description: Later changes would be lost with the cluster. See the problem in `capstan backup schedule list`.

      - alert: CapstanBackupOverdue
        expr: min by (job, name) (capstan_backup_overdue_seconds) > 7200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A full backup of {{ $labels.name }} has been due for {{ $value | humanizeDuration }}.
          description: It fails, is paused, leaves a table out, or still runs. See `capstan backup schedule list`.

      - alert: CapstanJobStandsStill
        expr: max by (job) (capstan_job_stalled) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} jobs show no progress."
          description: "`capstan job list` shows since when, and what they wait for."

      - alert: CapstanJobNeedsDecision
        expr: max by (job) (capstan_job_needing_decision) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Healing or another job waits for a decision.
          description: Shards may lack a replica until then. `capstan status` names the choices.

      # In a cluster of one or two nodes, nearly every table has fewer.
      - alert: CapstanReplicasNotAsDeclared
        expr: max by (job) (capstan_table_not_as_declared) > 0 and count by (job) (capstan_table_not_as_declared) >= 3
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tables have not had their declared replicas for an hour."
          description: Add nodes in the declared regions, or declare fewer replicas. `capstan status` names the tables.

      # Beyond 1,000 entries, /safe-to-stop no longer counts a replica.
      - alert: CapstanFollowerLags
        expr: |
          max by (job, follower) (
            capstan_replication_follower_lag
            unless on (job, instance, follower) label_replace(capstan_member_state == 2, "follower", "$1", "member", "(.*)")
          ) > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A replica on {{ $labels.follower }} is {{ $value }} entries behind its leader.
          description: Check that node's disk, free space and network. Stop no other node until `capstan status` says that it may fail.

      - alert: CapstanLeadersChangeOften
        expr: increase(capstan_replication_leader_changes_total[15m]) / (capstan_shard_count > 0) > 4
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The shards on {{ $labels.instance }} keep changing their leaders.
          description: Look for slow syncs, long garbage collections and lost packets. `capstan status` shows which nodes are suspected, and why.

      - alert: CapstanReplicaFailed
        expr: capstan_shard_failed > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have stopped, and were not repaired."
          description: >-
            The log event capstan.replica.stopped says why. If `capstan status` continues to name them, start another
            node and run `capstan node replace OLD --with NEW`.

      - alert: CapstanRefillStuck
        expr: capstan_storage_awaited_refills > 0 and changes(capstan_storage_awaited_refills[15m]) == 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have lost data, and were not refilled."
          description: "`capstan status` names them, and says whether they need `capstan recover`."

      - alert: CapstanStoreDamaged
        expr: time() - (capstan_storage_last_damage_timestamp_seconds > 0) < 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired damage in its store."
          description: Check its disk. If this happens again, start another node and run `capstan node replace OLD --with NEW`.

      - alert: CapstanScrubOverdue
        expr: time() - (capstan_storage_last_scrub_timestamp_seconds > 0) > 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: The store of {{ $labels.instance }} has not been verified for two weeks.
          description: Raise storage.scrub_rate, or look in the log for a file that the scrub cannot open.

      - alert: CapstanRowsRestored
        expr: increase(capstan_replication_rows_mended_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A replica on {{ $labels.instance }} had lost rows, and got them back from another.
          description: Check that node's disk, and keep its log. `capstan shard verify TABLE` compares the replicas.

  - name: capstan-disks
    rules:
      - alert: CapstanDiskFillsUp
        expr: |
          capstan_disk_free_bytes / capstan_disk_size_bytes < 0.15
          or (capstan_disk_free_bytes / capstan_disk_size_bytes < 0.4 and predict_linear(capstan_disk_free_bytes[1h], 6 * 3600) < 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free, or it will be full in six hours.
          description: "`capstan top --sort size` shows the largest tables. Enlarge the disk, add a node, or delete rows."

      - alert: CapstanDiskFull
        expr: sum by (job) (rate(capstan_request_rejected_total{reason="disk_full"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} refuses writes because a disk is full."
          description: >-
            The node with the full disk logs capstan.disk.full. Enlarge the disk, delete rows, or run
            `capstan table drop TABLE`. Writes continue without a restart.

      - alert: CapstanDiskStalled
        expr: sum by (job) (rate(capstan_request_rejected_total{reason="disk_stalled"}[2m])) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} refuses writes because a disk does not keep up."
          description: Find the node whose syncs are slow or whose unflushed bytes grow. `capstan doctor --data DIR` measures its disk.

      # 2 s is the default of disk.stall_after. A sync that never ends is not measured; the next rule finds it.
      - alert: CapstanSyncStalled
        expr: capstan_wal_fsync_duration_seconds_max > 2
        labels: {severity: warning}
        annotations:
          summary: A sync on {{ $labels.instance }} took {{ $value | humanizeDuration }}.
          description: The node hands over its leaderships while its disk stalls. Check the kernel's log, and the limits of a cloud volume.

      - alert: CapstanReplicaStuck
        expr: |
          max by (job, follower) (
            (delta(capstan_replication_follower_lag[2m]) > 0 and resets(capstan_replication_follower_lag[2m]) == 0)
            unless on (job, instance, follower) label_replace(capstan_member_state == 2, "follower", "$1", "member", "(.*)")
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.follower }} is alive, but one of its replicas only falls behind."
          description: Its disk may hang or be full. Check the free space and the kernel's log there, and `capstan status`.

      - alert: CapstanSyncsSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (rate(capstan_wal_fsync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One sync in a hundred on {{ $labels.instance }} takes more than {{ $value | humanizeDuration }}.
          description: Every write waits for syncs. `capstan doctor --data DIR` measures the disk; give the node an SSD of its own.

  - name: capstan-requests
    rules:
      # Conflicts, missing tables and the like are the clients' matter, and do not count.
      - alert: CapstanRequestsFail
        expr: |
          sum by (job) (
            rate(capstan_request_rejected_total{reason=~"no_leader|no_quorum|replica_failed|no_answer"}[2m])
            or rate(capstan_request_duration_seconds_count{outcome="unknown"}[2m])
          ) / sum by (job) (rate(capstan_request_duration_seconds_count[2m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.job }} fail or have an unknown outcome."
          description: "`capstan status` shows which nodes and shards are missing."

      - alert: CapstanGatewayRequestsFail
        expr: |
          sum by (job, gateway) (rate(capstan_gateway_request_duration_seconds_count{outcome=~"refused|unknown"}[2m]))
          / sum by (job, gateway) (rate(capstan_gateway_request_duration_seconds_count[2m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to the {{ $labels.gateway }} gateway fail."
          description: Mistakes of clients do not count. `capstan status` names the shards that lack replicas, and the nodes that are overloaded.

      - alert: CapstanOverloaded
        expr: rate(capstan_request_rejected_total{reason="overloaded"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests because a queue is full."
          description: Send fewer requests at once. `capstan node list` shows whether one node leads most shards.

      # Transactions are left out, because they wait for each other's locks.
      - alert: CapstanRequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (job, operation, le) (
            rate(capstan_request_duration_seconds_bucket{operation=~"get|write|cas"}[5m])
          )) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One {{ $labels.operation }} in a hundred takes more than {{ $value | humanizeDuration }}.
          description: Repeat such a request with --trace. `capstan trace ID` then shows what it waited for.

      - alert: CapstanConnectionsRefused
        expr: rate(capstan_network_connections_refused_total{reason="crowded"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.port }} port of {{ $labels.instance }} has reached its limit of connections.
          description: Make the clients' pools smaller. For SQL, pg_stat_activity lists the sessions, and sql.max_connections is the limit.

  - name: capstan-sagas
    rules:
      - alert: CapstanSinkLagging
        expr: min by (job, name) (capstan_job_lag_seconds{kind="sink"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Sink {{ $labels.name }} is {{ $value | humanizeDuration }} behind.
          description: The cluster holds its changes only up to its --max-lag. `capstan sink list` says what it waits for.

      - alert: CapstanSlotLagging
        expr: min by (job, name) (capstan_job_lag_seconds{kind="slot"}) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The reader of replication slot {{ $labels.name }} is {{ $value | humanizeDuration }} behind.
          description: The slot keeps old row versions, until jobs.max_held makes it lost. Start its reader, or drop it with pg_drop_replication_slot.

      - alert: CapstanSagaNeedsDecision
        expr: capstan_saga_needing_decision > 0 or increase(capstan_saga_ended_total{state="paused"}[1h]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A saga on {{ $labels.instance }} can neither finish nor be compensated.
          description: Find it with `capstan saga list --unfinished`, remove the cause, and run `capstan saga resume`.

      - alert: CapstanCommitsTentatively
        expr: capstan_sql_tentative_databases > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} commits tentatively, or has not finished its replay."
          description: Its commits exist only on its side. Repair the network, and keep its disk. See the view `capstan_sides`.

      - alert: CapstanTransactionsHeld
        expr: max(capstan_sql_held_transactions) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tentative transactions are held, and wait for a decision."
          description: See the view `capstan_tentative` or the console, and apply or discard them.

  - name: capstan-memory
    rules:
      - alert: CapstanSqlMemoryHigh
        expr: capstan_sql_memory_bytes / capstan_sql_memory_limit_bytes > 0.75
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: SQL on {{ $labels.instance }} holds {{ $value | humanizePercentage }} of sql.memory.
          description: >-
            At seven eighths, large statements fail with 53200. Look for old transactions with
            `capstan sql -c 'SELECT pid, xact_start, query FROM pg_stat_activity'`, or raise sql.memory and the heap.

      - alert: CapstanHeapNearlyFull
        expr: |
          sum by (job, instance) (jvm_memory_used_bytes{job=~"capstan.*", area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{job=~"capstan.*", area="heap"} > 0) > 0.85
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The heap of {{ $labels.instance }} has been more than 85 % full for 15 minutes.
          description: A node exits when its heap is full. Give it a larger one, by -Xmx in CAPSTAN_JAVA_OPTS or the pod's memory limit.

      - alert: CapstanGarbageCollectionHigh
        expr: sum by (job, instance) (rate(jvm_gc_pause_seconds_sum{job=~"capstan.*"}[5m])) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Garbage collection pauses {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time.
          description: The node exits at 80 %. Give it a larger heap, by -Xmx in CAPSTAN_JAVA_OPTS or the pod's memory limit.

      - alert: CapstanFileDescriptorsLow
        expr: process_files_open_files{job=~"capstan.*"} / process_files_max_files{job=~"capstan.*"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: Raise the limit (LimitNOFILE under systemd), and restart the node.

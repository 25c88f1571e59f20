package io.capstan.server.telemetry;

import java.util.List;

/// Every metric that a node exports, with its Prometheus name. `docs/reference/metrics.md` has the
/// same table.
///
/// A name says what is measured, and its unit. `_total` counts from the process's start. A
/// histogram appears as `_bucket`, `_count` and `_sum`, plus `_max` for the recent maximum.
enum Metric {
    NODE_INFO(
            Kind.GAUGE,
            "capstan.node.info",
            "capstan_node_info",
            "always 1; the labels give the node's name, its cluster and its incarnation",
            "node",
            "cluster",
            "incarnation"),
    TABLE_INFO(
            Kind.GAUGE,
            "capstan.table.info",
            "capstan_table_info",
            "always 1; gives the name for the id in the label `table` of other metrics",
            "table",
            "table_name"),
    TABLE_SIZE(
            Kind.GAUGE,
            "capstan.table.size",
            "capstan_table_size_bytes",
            "estimated size of the table's replicas on this node",
            "table",
            "table_name"),
    TABLE_READS(
            Kind.GAUGE,
            "capstan.table.reads.per.second",
            "capstan_table_reads_per_second",
            "reads that arrive at the table's replicas on this node, averaged over about 10 s",
            "table",
            "table_name"),
    TABLE_WRITES(
            Kind.GAUGE,
            "capstan.table.writes.per.second",
            "capstan_table_writes_per_second",
            "the same for writes; followers do not count those that they copy",
            "table",
            "table_name"),
    CLUSTER_VERSION(
            Kind.GAUGE,
            "capstan.cluster.version",
            "capstan_cluster_version",
            "the cluster version that this node uses"),
    PROGRAM_VERSION(
            Kind.GAUGE,
            "capstan.cluster.version.supported",
            "capstan_cluster_version_supported",
            "the newest cluster version that this node's program supports"),
    CERTIFICATE_EXPIRY(
            Kind.GAUGE,
            "capstan.certificate.remaining",
            "capstan_certificate_remaining_seconds",
            "time until the first of this node's certificates expires; +Inf without certificates"),
    REQUEST_DURATION(
            Kind.HISTOGRAM,
            "capstan.request.duration",
            "capstan_request_duration_seconds",
            "duration of client requests, from the host turn that receives one to its outcome",
            "operation",
            "consistency",
            "outcome"),
    REQUEST_REJECTED(
            Kind.COUNTER,
            "capstan.request.rejected",
            "capstan_request_rejected_total",
            "refused client requests, by error name (overloaded, no_leader, ..)",
            "reason"),
    REQUEST_ROUTED(
            Kind.COUNTER,
            "capstan.request.routed",
            "capstan_request_routed_total",
            "client requests carried out by a replica on this node (direct) or on another one"
                    + " (forwarded); without the reads and commits of transactions",
            "route"),
    REQUEST_ACTIVE(
            Kind.GAUGE,
            "capstan.request.active",
            "capstan_request_active",
            "requests that this node's router is processing"),
    REQUEST_WAITING(
            Kind.GAUGE,
            "capstan.request.waiting",
            "capstan_request_waiting",
            "requests that wait in replicas on this node"),
    ADMISSION_WAITING(
            Kind.GAUGE,
            "capstan.admission.waiting",
            "capstan_admission_waiting",
            "requests that wait for admission"),
    ADMISSION_WAIT(
            Kind.GAUGE,
            "capstan.admission.wait",
            "capstan_admission_wait_seconds",
            "how long the oldest of them has waited"),
    ADMISSION_PAUSED(
            Kind.GAUGE,
            "capstan.admission.clients.paused",
            "capstan_admission_clients_paused",
            "clients whose connections are not read, because too many of their requests wait"),
    ADMISSION_SHED(
            Kind.COUNTER,
            "capstan.admission.shed",
            "capstan_admission_shed_total",
            "requests that admission has refused",
            "cause"),
    ADMISSION_SHEDDING(
            Kind.GAUGE,
            "capstan.admission.refusals.per.second",
            "capstan_admission_refusals_per_second",
            "the most frequent refusals of the last seconds, by table",
            "table_name",
            "kind",
            "cause"),
    RETRIES(
            Kind.COUNTER,
            "capstan.router.retries",
            "capstan_router_retries_total",
            "retries after timeouts that the router's budget has allowed or withheld",
            "result"),
    BREAKERS_OPEN(
            Kind.GAUGE,
            "capstan.router.breakers.open",
            "capstan_router_breakers_open",
            "peers whose circuit breaker holds requests back"),
    TURNS(
            Kind.COUNTER,
            "capstan.host.turns",
            "capstan_host_turns_total",
            "turns of the host loop; each processes all waiting input and carries out the results"),
    INBOX_FRAMES(
            Kind.GAUGE,
            "capstan.host.inbox.frames",
            "capstan_host_inbox_frames",
            "received frames that the host has not processed yet"),
    INBOX_BYTES(
            Kind.GAUGE,
            "capstan.host.inbox",
            "capstan_host_inbox_bytes",
            "bytes of received frames that wait for the host or within it"),
    FRAMES(
            Kind.COUNTER,
            "capstan.network.frames",
            "capstan_network_frames_total",
            "frames delivered to the node's actors (in) and passed to the network (out)",
            "direction"),
    FRAMES_DROPPED(
            Kind.COUNTER,
            "capstan.network.frames.dropped",
            "capstan_network_frames_dropped_total",
            "frames dropped because a peer or client did not take them in time"),
    FRAMES_REFUSED(
            Kind.COUNTER,
            "capstan.network.frames.refused",
            "capstan_network_frames_refused_total",
            "received frames refused as invalid, or for lack of room"),
    CONNECTIONS(
            Kind.GAUGE,
            "capstan.network.connections",
            "capstan_network_connections",
            "open accepted connections",
            "port"),
    SQL_MEMORY(
            Kind.GAUGE,
            "capstan.sql.memory",
            "capstan_sql_memory_bytes",
            "estimated heap that the SQL sessions of this node hold"),
    SQL_MEMORY_LIMIT(
            Kind.GAUGE,
            "capstan.sql.memory.limit",
            "capstan_sql_memory_limit_bytes",
            "the setting sql.memory; near it, large statements fail with 53200"),
    MEMORY_BUDGET_USED(
            Kind.GAUGE,
            "capstan.memory.budget.used",
            "capstan_memory_budget_used_bytes",
            "what SQL, gateways, sagas and applied entries hold of the heap"),
    MEMORY_BUDGET_LIMIT(
            Kind.GAUGE,
            "capstan.memory.budget.limit",
            "capstan_memory_budget_limit_bytes",
            "the setting memory_budget; near it, large requests are refused"),
    SQL_THREADS(
            Kind.GAUGE,
            "capstan.sql.threads.busy",
            "capstan_sql_threads_busy",
            "threads that run SQL statements or wait in them; the limit is sql.max_threads"),
    SQL_QUEUED(
            Kind.GAUGE,
            "capstan.sql.statements.queued",
            "capstan_sql_statements_queued",
            "SQL statements that wait for a thread"),
    SQL_CONFLICTS(
            Kind.COUNTER,
            "capstan.sql.conflicts",
            "capstan_sql_conflicts_total",
            "conflicts of available tables that this node has recorded or discarded; capstan_conflicts() lists them"),
    SQL_TENTATIVE(
            Kind.GAUGE,
            "capstan.sql.tentative.databases",
            "capstan_sql_tentative_databases",
            "SQL databases in which this node commits tentatively, or has not finished the replay"),
    SQL_HELD(
            Kind.GAUGE,
            "capstan.sql.held.transactions",
            "capstan_sql_held_transactions",
            "tentative transactions that wait for a decision, in all databases; up to a minute old, or older for one of many databases without sides"),
    SQL_COMPLETED(
            Kind.COUNTER,
            "capstan.sql.statements.completed",
            "capstan_sql_statements_completed_total",
            "SQL statements that have succeeded",
            "kind"),
    SQL_TIME(
            Kind.COUNTER,
            "capstan.sql.statements.time",
            "capstan_sql_statements_time_seconds_total",
            "the time that these have taken",
            "kind"),
    SQL_SLOW(
            Kind.COUNTER,
            "capstan.sql.statements.slow",
            "capstan_sql_statements_slow_total",
            "those that took longer than 1 ms, 10 ms, 100 ms, 1 s or 10 s",
            "over"),
    SQL_FAILED(
            Kind.COUNTER,
            "capstan.sql.statements.failed",
            "capstan_sql_statements_failed_total",
            "SQL statements that have ended with an error"),
    GATEWAY_REQUEST_DURATION(
            Kind.HISTOGRAM,
            "capstan.gateway.request.duration",
            "capstan_gateway_request_duration_seconds",
            "requests of DynamoDB, CQL, etcd, Redis, ZooKeeper and Kafka clients, from their arrival to their answer",
            "gateway",
            "operation",
            "outcome"),
    CONSUMER_LAG(
            Kind.GAUGE,
            "capstan.kafka.consumer.lag",
            "capstan_kafka_consumer_lag",
            "offsets of a topic after those that a group has committed; one node has all",
            "group",
            "topic"),
    BACKUP_AGE(
            Kind.GAUGE,
            "capstan.backup.age",
            "capstan_backup_age_seconds",
            "age of the last moment that a schedule can restore, or of a schedule without one",
            "name",
            "continuous"),
    BACKUP_NONTRANSACTIONAL_AGE(
            Kind.GAUGE,
            "capstan.backup.nontransactional.age",
            "capstan_backup_nontransactional_age_seconds",
            "the greatest age that a table outside the log has in that moment",
            "name",
            "continuous"),
    BACKUP_OVERDUE(
            Kind.GAUGE,
            "capstan.backup.overdue",
            "capstan_backup_overdue_seconds",
            "for how long the next full backup has been due",
            "name",
            "continuous"),
    JOB_LAG(
            Kind.GAUGE,
            "capstan.job.lag",
            "capstan_job_lag_seconds",
            "age of the checkpoint of a sink, replication slot or scheduled backup; every node has all",
            "kind",
            "name"),
    JOB_HELD(
            Kind.GAUGE,
            "capstan.job.held",
            "capstan_job_held_bytes",
            "by how much its tables have grown while it is behind",
            "kind",
            "name"),
    JOBS_NEEDING_DECISION(
            Kind.GAUGE,
            "capstan.job.needing.decision",
            "capstan_job_needing_decision",
            "jobs of the cluster, such as healing, that wait for an operator"),
    JOBS_STALLED(
            Kind.GAUGE,
            "capstan.job.stalled",
            "capstan_job_stalled",
            "jobs of the cluster that have shown no progress for a minute"),
    TABLES_NOT_AS_DECLARED(
            Kind.GAUGE,
            "capstan.table.not.as.declared",
            "capstan_table_not_as_declared",
            "tables of the cluster whose replicas differ from the declared ones"),
    SAGAS_RUNNING(
            Kind.GAUGE,
            "capstan.saga.running",
            "capstan_saga_running",
            "sagas that this node runs"),
    SAGAS_STUCK(
            Kind.GAUGE,
            "capstan.saga.needing.decision",
            "capstan_saga_needing_decision",
            "those of them in which something keeps failing that cannot be given up"),
    SAGAS_ENDED(
            Kind.COUNTER,
            "capstan.saga.ended",
            "capstan_saga_ended_total",
            "sagas that this node has ended or paused",
            "state"),
    SAGA_BREAKERS(
            Kind.GAUGE,
            "capstan.saga.open.breakers",
            "capstan_saga_open_breakers",
            "HTTP hosts that this node does not call, because they keep failing"),
    CONNECTIONS_REFUSED(
            Kind.COUNTER,
            "capstan.network.connections.refused",
            "capstan_network_connections_refused_total",
            "accepted connections that were refused or closed, by port and reason",
            "port",
            "reason"),
    FSYNC(
            Kind.HISTOGRAM,
            "capstan.wal.fsync.duration",
            "capstan_wal_fsync_duration_seconds",
            "duration of syncs of the write-ahead log"),
    WAL_SIZE(
            Kind.GAUGE,
            "capstan.wal.size",
            "capstan_wal_size_bytes",
            "size of the write-ahead log on disk"),
    WAL_SEGMENTS(
            Kind.GAUGE,
            "capstan.wal.segments",
            "capstan_wal_segments",
            "number of files of the write-ahead log"),
    UNFLUSHED(
            Kind.GAUGE,
            "capstan.storage.unflushed",
            "capstan_storage_unflushed_bytes",
            "bytes written to the store but not flushed yet; the log still holds them"),
    SCRUBBED(
            Kind.COUNTER,
            "capstan.storage.scrubbed.bytes",
            "capstan_storage_scrubbed_bytes_total",
            "bytes of the store whose checksums the scrub has verified"),
    LAST_SCRUB(
            Kind.GAUGE,
            "capstan.storage.last.scrub.timestamp.seconds",
            "capstan_storage_last_scrub_timestamp_seconds",
            "when the scrub last finished a pass over the store; 0 if never"),
    LAST_DAMAGE(
            Kind.GAUGE,
            "capstan.storage.last.damage.timestamp.seconds",
            "capstan_storage_last_damage_timestamp_seconds",
            "when the node last repaired its store; 0 if never"),
    AWAITED_REFILLS(
            Kind.GAUGE,
            "capstan.storage.awaited.refills",
            "capstan_storage_awaited_refills",
            "replicas on this node that have lost data and are not refilled yet"),
    DISK_FREE(
            Kind.GAUGE,
            "capstan.disk.free",
            "capstan_disk_free_bytes",
            "free space of the file system that holds the data folder"),
    DISK_SIZE(
            Kind.GAUGE, "capstan.disk.size", "capstan_disk_size_bytes", "size of that file system"),
    ROW_CACHE(
            Kind.GAUGE,
            "capstan.storage.row.cache",
            "capstan_storage_row_cache_bytes",
            "memory used by the row cache"),
    MEMORY_TABLE_BYTES(
            Kind.GAUGE,
            "capstan.memory.table",
            "capstan_memory_table_bytes",
            "memory of memory tables: the node's limit, reserved, in rows, in old_versions",
            "use"),
    MEMORY_TABLE_EVICTIONS(
            Kind.COUNTER,
            "capstan.memory.table.evictions",
            "capstan_memory_table_evictions_total",
            "rows that leaders on this node have evicted"),
    MEMORY_TABLE_RESETS(
            Kind.COUNTER,
            "capstan.memory.table.resets",
            "capstan_memory_table_resets_total",
            "shards that this node has begun again without their rows"),
    ROW_LOOKUPS(
            Kind.COUNTER,
            "capstan.storage.row.lookups",
            "capstan_storage_row_lookups_total",
            "lookups of a row's newest version: hit (row cache) or miss (read from the store)",
            "result"),
    CLOCK_UNCERTAINTY(
            Kind.GAUGE,
            "capstan.clock.uncertainty",
            "capstan_clock_uncertainty_seconds",
            "assumed maximum error of the wall clock (clock.max_error)"),
    CLOCK_BEHIND(
            Kind.GAUGE,
            "capstan.clock.behind",
            "capstan_clock_behind_seconds",
            "how far this node's wall clock is at least behind the fastest one in the cluster"),
    MEMBER_STATE(
            Kind.GAUGE,
            "capstan.member.state",
            "capstan_member_state",
            "state of another node as seen by this one: 0 alive, 1 suspected, 2 dead",
            "member"),
    LINK_BROKEN(
            Kind.GAUGE,
            "capstan.link.broken",
            "capstan_link_broken",
            "1 if the link to another node is broken, although that node runs",
            "member"),
    SUSPICIONS(
            Kind.COUNTER,
            "capstan.member.suspicions",
            "capstan_member_suspicions_total",
            "times that another node was suspected or declared dead"),
    SHARDS(Kind.GAUGE, "capstan.shard.count", "capstan_shard_count", "replicas on this node"),
    SHARDS_LED(
            Kind.GAUGE,
            "capstan.shard.led",
            "capstan_shard_led",
            "shards whose leader is on this node"),
    SHARDS_WITHOUT_LEADER(
            Kind.GAUGE,
            "capstan.shard.without_leader",
            "capstan_shard_without_leader",
            "replicas on this node that know no leader"),
    SHARDS_FAILED(
            Kind.GAUGE,
            "capstan.shard.failed",
            "capstan_shard_failed",
            "replicas on this node that have stopped permanently"),
    LARGEST_SHARD(
            Kind.GAUGE,
            "capstan.shard.largest",
            "capstan_shard_largest_bytes",
            "estimated size of the largest replica on this node"),
    BUSIEST_SHARD(
            Kind.GAUGE,
            "capstan.shard.busiest.requests.per.second",
            "capstan_shard_busiest_requests_per_second",
            "reads and writes at the busiest replica on this node"),
    SHARDS_UNTOLD(
            Kind.GAUGE,
            "capstan.shard.untold",
            "capstan_shard_untold",
            "replicas on this node without series of their own"),
    IS_LEADER(
            Kind.GAUGE,
            "capstan.replication.is_leader",
            "capstan_replication_is_leader",
            "1 if the replica on this node is the leader",
            "table",
            "shard"),
    HAS_LEADER(
            Kind.GAUGE,
            "capstan.replication.has_leader",
            "capstan_replication_has_leader",
            "1 if the replica on this node knows a leader",
            "table",
            "shard"),
    TERM(
            Kind.GAUGE,
            "capstan.replication.term",
            "capstan_replication_term",
            "the replica's current term",
            "table",
            "shard"),
    COMMIT(
            Kind.GAUGE,
            "capstan.replication.commit_index",
            "capstan_replication_commit_index",
            "the replica's commit index",
            "table",
            "shard"),
    APPLIED(
            Kind.GAUGE,
            "capstan.replication.applied_index",
            "capstan_replication_applied_index",
            "the replica's last applied index",
            "table",
            "shard"),
    FOLLOWER_LAG(
            Kind.GAUGE,
            "capstan.replication.follower.lag",
            "capstan_replication_follower_lag",
            "on a leader: log entries that the follower has not confirmed as durable",
            "table",
            "shard",
            "follower"),
    REPLICA_REQUESTS(
            Kind.COUNTER,
            "capstan.replica.requests",
            "capstan_replica_requests_total",
            "requests of any kind that the replicas on this node have taken, also from other nodes",
            "shard"),
    ELECTIONS(
            Kind.COUNTER,
            "capstan.replication.elections",
            "capstan_replication_elections_total",
            "elections won by replicas on this node",
            "shard"),
    LEADER_CHANGES(
            Kind.COUNTER,
            "capstan.replication.leader.changes",
            "capstan_replication_leader_changes_total",
            "leader changes seen by replicas on this node"),
    FAILOVERS(
            Kind.COUNTER,
            "capstan.replication.failovers",
            "capstan_replication_failovers_total",
            "elections won on this node after a leader that did not hand over"),
    SNAPSHOTS(
            Kind.COUNTER,
            "capstan.replication.snapshots.installed",
            "capstan_replication_snapshots_installed_total",
            "snapshots installed by replicas on this node"),
    ROWS_MENDED(
            Kind.COUNTER,
            "capstan.replication.rows.mended",
            "capstan_replication_rows_mended_total",
            "rows that a replica had lost although it had stored their writes, restored from"
                    + " another replica"),
    TRACE_SIGHTINGS(
            Kind.COUNTER,
            "capstan.trace.sightings",
            "capstan_trace_sightings_total",
            "trace points recorded for traced requests on this node"),
    TRACE_EXPORTED(
            Kind.COUNTER,
            "capstan.trace.exported",
            "capstan_trace_exported_total",
            "spans in batches that the collector at trace.otlp_endpoint accepted, including spans"
                    + " that it rejected one by one"),
    TRACE_DROPPED(
            Kind.COUNTER,
            "capstan.trace.dropped",
            "capstan_trace_dropped_total",
            "spans and trace points that did not reach the collector"),
    LOG_SUPPRESSED(
            Kind.COUNTER,
            "capstan.log.suppressed",
            "capstan_log_suppressed_total",
            "log lines suppressed by the rate limit of their event"),
    LOG_EXPORTED(
            Kind.COUNTER,
            "capstan.log.exported",
            "capstan_log_exported_total",
            "log lines in batches that the collector at log.otlp_endpoint accepted"),
    LOG_DROPPED(
            Kind.COUNTER,
            "capstan.log.dropped",
            "capstan_log_dropped_total",
            "log lines that did not reach the collector");

    /// The Prometheus type of a metric.
    enum Kind {
        GAUGE,
        COUNTER,
        HISTOGRAM
    }

    private final Kind kind;
    private final String key;
    private final String exposed;
    private final String doc;
    private final String labels;

    Metric(Kind kind, String key, String exposed, String doc, String... labels) {
        this.kind = kind;
        this.key = key;
        this.exposed = exposed;
        this.doc = doc;
        this.labels = String.join(",", labels);
    }

    Kind kind() {
        return kind;
    }

    /// The dotted name, without the unit.
    String key() {
        return key;
    }

    /// The name in Prometheus.
    String exposed() {
        return exposed;
    }

    String doc() {
        return doc;
    }

    List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(",", -1));
    }
}

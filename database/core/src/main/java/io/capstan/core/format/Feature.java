package io.capstan.core.format;

/// A format that version 1 did not have: a message, a record kind, a field, a file. Whoever writes
/// it names it here with the cluster version that it needs, and asks [ClusterVersion#allows] first.
///
/// Reading is never gated: a program decodes every format up to its newest version from the moment
/// it starts, because other nodes may learn of a raised version earlier.
public enum Feature {
    /// A data folder states which cluster version it requires, so that older programs refuse to
    /// start from it.
    REQUIRED_VERSION(2),

    /// Processes introduce themselves to their peers and name themselves in every frame; data
    /// folders record their starts and the accepted processes of the peers.
    HANDSHAKES(3),

    /// A summary promises that its sender will propose no value of a register that ignores the
    /// reported mutations. So linearizable scans can skip deleted registers.
    FINAL_DELETIONS(3),

    /// The requests, log entries and stored records of transactions.
    TRANSACTIONS(4),

    /// Tables with `commit_wait=on`. An older leader would answer their writes without waiting.
    COMMIT_WAIT(4),

    /// Puts with an expiry of their own, their stored versions, and results with such rows.
    ROW_EXPIRY(4),

    /// Changes of a table's policy. An older node would keep the policy that it read first.
    POLICY_CHANGES(5),

    /// Records in the store and in snapshots that hold the commits of several transactions.
    GROUPED_COMMITS(6),

    /// Requests that rename tables or drop one by its id, and SQL databases that were renamed. An
    /// older node would go on using a name that it has cached.
    TABLES_BY_ID(7),

    /// A shard's state and its snapshots record since when it has all versions of its rows. An
    /// older program would remove versions without updating the record.
    GC_HORIZON(7),

    /// The requests, log entries and stored records with which shards split and merge.
    SPLITS(8),

    /// Jobs of every kind, which can be paused and cancelled. An older node would not run them.
    JOBS(8),

    /// The file with the latest changes of a large catalog. An older program would start with an
    /// earlier catalog than the node has confirmed.
    CATALOG_CHANGE_LOG(8),

    /// Hints that send clients to a shard's leader. An older leader could not confirm its identity.
    LEADER_HINTS(8),

    /// The reports in which nodes tell the sizes and loads of their shards.
    SHARD_STATISTICS(8),

    /// The localities of nodes, the placements of tables, and `local_majority`. An older node would
    /// put replicas anywhere.
    REGIONS(8),

    /// Tables with `partitioning=directory`. An older node would divide their partitions.
    DIRECTORIES(8),

    /// Tables of other protocols than Raft and quorums, with their messages, records and rows in
    /// the catalog. An older node could not open their replicas.
    MORE_PROTOCOLS(9),

    /// Tables with `conflict=crdt`, and their operations. An older node could not merge their rows.
    CRDTS(9),

    /// Sagas and their table. An older node would neither run them nor guard the table.
    SAGAS(10),

    /// The requests, log entries and stored records of three-phase commits.
    THREE_PHASE_COMMIT(10),

    /// The requests with which clients follow the changes of a table.
    FEEDS(10),

    /// Online copies, and the fences that end them. An older replica would go on accepting writes.
    TABLE_COPIES(10),

    /// Tables with `durability=memory`. An older node would neither evict rows nor refill them.
    MEMORY_TABLES(10),

    /// Refusals that say when to retry, and the settings that limit users and tables.
    OVERLOAD_PROTECTION(10),

    /// Scans that go backwards, or carry a program that the shard runs on its rows.
    ROW_PROGRAMS(11),

    /// SQL indexes that are written but not yet read. An older node would read them.
    CONCURRENT_INDEXES(11),

    /// The writes of a large transaction, which wait at their shards for its commit.
    STAGED_WRITES(11),

    /// Locks that carry the versions which other rows must have.
    LOCKS_WITH_CHECKS(11),

    /// The lock modes of `FOR KEY SHARE`. An older node could not decode them.
    KEY_LOCKS(12),

    /// SQL tables with partitions, parents, deferrable keys, included columns or columns of type
    /// `tid`. An older node could not read their definitions.
    TABLE_TRAITS(12),

    /// SQL's types, routines, triggers and other catalog entries beyond schemas and relations, and
    /// columns of further types. An older node could not load the catalog.
    SQL_OBJECTS(12),
    /// The requests, log entries and results of shard programs.
    SHARD_PROGRAMS(13),
    /// Tables with `partitioning=prefix`. An older node would divide their partitions.
    PREFIX_PARTITIONS(13),
    /// Tables with `conflict=cells`. An older node could not merge their rows.
    CELLS(13),
    /// The tables and access keys of the first gateways.
    GATEWAYS(13),
    /// The replicas that were asked for a table, with counts by region. An older node would move
    /// replicas against them.
    DECLARED_REPLICAS(14),
    /// Puts of cells that only ask for room, or were promised it. An older node would refuse their
    /// context.
    PROMISED_CELLS(14),

    /// Large rows of cells that are stored in pieces. An older program could not read them.
    ROW_PIECES(14),

    /// The record that a shard has nothing to clean up. An older program would write without
    /// deleting it.
    CLEAN_MARKS(14),
    /// The rows with which a restore or recovery makes a gateway's numbers leap. An older replica
    /// would go on counting.
    HISTORY_EPOCHS(14),
    /// Puts which declare that they free space. An older node would refuse their context.
    FREEING_PUTS(14),
    /// What the names in stored SQL were bound to. An older node could not read or keep that.
    NAME_BINDINGS(14),
    /// The cluster's settings in a backup. An older program could not read its manifest.
    SAVED_SETTINGS(14),
    /// The rows to which a CRDT moves the ids of its updates. An older node could not decode its
    /// state.
    UPDATE_ARCHIVES(14),
    /// The steps of gateways' programs that end by what they have examined.
    BOUNDED_STEPS(14),
    /// The program that removes paths from an item which may be absent.
    ABSENT_ITEM_REMOVALS(14),
    /// The requests that hand locks to a new leader, release single keys, or pass a lock's queue.
    LOCK_HANDOVER(14),
    /// The reads and the question to leaders by which a snapshot includes every earlier commit.
    FRESH_SNAPSHOTS(14),
    /// Reads that also ask for related rows or for tickets, and the tickets in the counter of a
    /// sequence.
    READ_EXTRAS(14),
    /// Commits by votes, and commits whose outcomes are kept for minutes. An older node could not
    /// decode their steps.
    COMMIT_SHORTCUTS(14),
    /// The report that says how busy a node is, and which of its shards commit together.
    WORK_REPORTS(14),
    /// The SQL types `xml`, `pg_lsn`, `regoper` and `regoperator`, and the extensions `hstore` and
    /// `ltree`. An older node could not read a catalog with them.
    LATER_TYPES(14),
    /// SQL definitions that call the functions which release 0.4 added. An older node could not use
    /// their tables and views.
    LATER_FUNCTIONS(14),
    /// The commit that deletes a range of rows, and its record in a shard.
    CLEARED_RANGES(14),
    /// The row by which schema changes of SQL's tables run side by side. An older node would not
    /// wait for them.
    PARALLEL_SCHEMA_CHANGES(14),

    /// The row that lists the latest changes of a SQL catalog.
    CATALOG_HISTORY(14),

    /// The `xmin` in a row of SQL. An older node would write rows without it.
    ROW_VERSIONS(14),

    /// The locale of a SQL database. An older node could not read its catalog.
    DATABASE_LOCALES(14),
    /// SQL statements that rely on a lease of the catalog, lock tables at their own shards, and
    /// read at a table's level. An older node's schema changes would not wait for them.
    LOCAL_STATEMENTS(14),
    /// The rows that stop a table without isolation while SQL converts it. An older node would go
    /// on writing it.
    TABLE_FENCES(14),
    /// The epoch in the counter of a sequence whose values nodes reserve ahead. An older node would
    /// remove it.
    SEQUENCE_BLOCKS(14),

    /// Encrypted access keys, plans of sagas and credentials. An older node could not read them.
    SEALED_SECRETS(14),

    /// SQL tables that merge by column, and cells in multi-primary tables. An older node could read
    /// neither.
    SQL_CELLS(14),

    /// Sinks and other jobs that run until they are dropped. An older node would remove the
    /// versions that they hold.
    STANDING_JOBS(14),

    /// SQL rows that refer to values in chunks, and large objects. An older node could not read
    /// them.
    LARGE_VALUES(14),

    /// Removals of nodes that start moves and can be paused, and the jobs of front ends. An older
    /// node would fail those moves, and ignore a pause.
    MORE_JOBS(14),

    /// The supplements of continuous backups, temporary databases, and credentials in a file. An
    /// older node would delete neither of the first two, and not read the file.
    BACKUP_SUPPLEMENTS(15),

    /// Shard programs on memory tables, and the gateway that came with them. An older node could
    /// not apply their entries.
    MEMORY_PROGRAMS(14),

    /// Reports on the progress of connections, and relayed frames. An older node would refuse them.
    LINK_REPORTS(15),

    /// The calls of programs that carry their limits, and the commands that came with them. An
    /// older node could not apply their entries.
    LONG_PROGRAMS(15),

    /// The rows that say how long a table keeps its deletions. An older node would refuse them.
    DELETION_GRACE(15),

    /// Batch logs for single regions. An older node would not replay them.
    REGIONAL_BATCH_LOGS(15),

    /// The rows that say which jobs stand still. An older node would not remove them.
    STANDSTILLS(15),

    /// The marks of SQL databases, objects and roles to which the rules of earlier releases do not
    /// apply. An older node would ignore them.
    CURRENT_SQL_RULES(15),

    /// Since when roles have had their rights, and the records of their undecided changes. An older
    /// node would keep neither up to date.
    RIGHTS_HISTORY(15),

    /// Privileges on built-in functions. An older node would ignore them.
    BUILT_IN_PRIVILEGES(15),

    /// The ids of sagas that belong to a database. An older node would not find such a saga.
    SAGA_SCOPES(15),

    /// The numbers of partitions in the checkpoint of a sink. An older node could not read it.
    SINK_PARTITIONS(15),

    /// Keys of SQL that are shortened by a hash. An older node would read them in a wrong order.
    LONG_INDEX_KEYS(15),

    /// Definitions of SQL that call `pg_stat_get_live_tuples` and the other functions of release
    /// 0.5.
    STATISTICS_FUNCTIONS(15),

    /// Drafts of SQL databases with several keyspaces. An older node would not remove them all.
    DATABASE_TEMPLATES(15),

    /// The part that closes a shard before its table is dropped, and the expiries in the notes of
    /// applied requests. An older node would ignore both.
    PREPARED_DROPS(15),

    /// The read by which a commit requires its lock on an absent key, and the time by which it must
    /// be decided. An older node would call the first a conflict, and could not read the second.
    STRICTER_COMMITS(15),

    /// A replica whose state is damaged asks its peers for theirs. An older node would not answer.
    STATE_FETCHES(15),

    /// Requests, refusals, policies and roles with tagged fields. An older node could not read
    /// them.
    TAGGED_FIELDS(15),
    /// The concurrent values and the conflicts in a row of an available SQL table, and its option
    /// `updates`. An older node would not find the values.
    CONCURRENT_VALUES(15),
    /// Keys of SQL's batch log that are used again. An older node could delete a later record
    /// there.
    REUSED_BATCH_KEYS(15),
    /// Available SQL tables that are hashed by a part of their key. An older node would not find
    /// the rows.
    HASHED_KEY_PREFIXES(15),
    /// Counters of type `numeric`. An older node would misread their totals.
    DECIMAL_COUNTERS(15),
    /// The cursors of available SQL tables in sinks and in the log of a backup. An older node could
    /// not read them.
    MERGED_ROW_FEEDS(15),
    /// Unique keys, foreign keys and bounded counters of available SQL tables, and the rows about
    /// lost replicas. An older node would not keep the constraints.
    AVAILABLE_CONSTRAINTS(15),

    /// The shard programs for a tree of nodes with sessions. An older node could not apply their
    /// entries.
    TREE_PROGRAMS(15),
    /// Sinks to OpenSearch and Elasticsearch. An older node could not read their addresses.
    SEARCH_SINKS(15),
    /// The step that moves etcd's deleted keys out of the way of ranges. An older node could not
    /// apply it.
    ARCHIVED_KEYS(15),

    /// The steps of commits, their prepared parts and the notes of jobs with tagged fields. An
    /// older node could not read them.
    STORED_FIELDS(16),

    /// The request that weakens a lock after a rollback to a savepoint. An older node could not
    /// read it.
    WEAKENED_LOCKS(16),

    /// The lease under which a gateway's program announces all changes of keys, and the calls that
    /// report their reads. An older node could not apply their entries.
    KEY_TRACKING(16),

    /// The markers of tables and types with parts that use temporary objects. An older node could
    /// not read them.
    TEMPORARY_PARTS(16),

    /// SQL databases without the key-value tables in their schema `public`. An older node would
    /// show them there.
    KEY_VALUE_SCHEMA(16),

    /// Backup schedules with an interval for rereading, a role, or a bucket in the host's name. An
    /// older node could not run them.
    BUCKET_OPTIONS(16),

    /// Sinks to Kafka that use no transactions. An older node could not read their definition.
    SINKS_WITHOUT_TRANSACTIONS(16),

    /// In ZooKeeper's tree: reads among writes, extended sessions, imported digests, and data in
    /// several rows. An older node could not apply their entries.
    TREE_EXTENSIONS(16),

    /// The question to each node that makes a snapshot fresh. An older node would not answer it.
    CLOCK_ROUNDS(16),

    /// Programs of scans that join, and the parts that name partners for that. An older node would
    /// decline the first, and could not read the second.
    SHARD_JOINS(16),

    /// Programs of scans that count the entries of an index. An older node would decline them.
    INDEX_COUNTS(16),

    /// Sequences with `PER NODE CACHE`. An older node could not read their definitions.
    NODE_CACHES(16),
    /// The positions of SQL statements that run in batches. An older node's restore would not take
    /// them back with the rows.
    BATCH_RUNS(16),

    /// Stored SQL definitions may call the built-in functions that release 0.5 lacked.
    FUNCTIONS_OF_0_6(16),

    /// SQL indexes with buckets, the release of their boundaries, and hot ends in the nodes'
    /// reports. An older node could not read them.
    SPREAD_KEYS(16),

    /// Blocks of a load with up to 4,096 rows. An older node refuses more than 1,024.
    LONG_BLOCKS(16),

    /// Row ids that a load makes of the first column. The ids of an older node would sort before
    /// them.
    KEYS_AS_ROW_IDS(16),

    /// A COPY that gives an empty table new storage. An older node's feed would end there.
    LOADS_INTO_EMPTY_TABLES(16),

    /// The tasks of index builds, and the records of their progress. An older node could not run
    /// the first, and would not remove the second.
    DISTRIBUTED_BUILDS(16),

    /// The tasks of a restore, which an older node would refuse.
    RESTORES_AT_NODES(16),

    /// The leases of nodes on SQL's catalogs, and copies of version rows in hashed tables. An older
    /// node would change the schema without recalling the first or deleting the second.
    SCHEMA_LEASES(16),

    /// The balancer's question whether a node has been active, and reports with the keys that split
    /// a shard several ways. An older node could not read them.
    ACTIVITY_REPORTS(16),

    /// The notes on a row's references to available parents, and such foreign keys without a
    /// cascade. An older node would leave the first out of date, and not keep the second.
    AVAILABLE_PARENTS(16),
    /// Indexes of available tables that tie their columns, and the option `tied`. An older node
    /// would write other entries.
    TYING_INDEXES(16),
    /// Online copies of tables with `conflict=cells`. An older node would write their rows as plain
    /// values.
    CELL_COPIES(16),

    /// Replication slots. An older node would not know their kind of job.
    REPLICATION_SLOTS(16),

    /// The journals of sides, and the questions for a replica's resolved time. An older node would
    /// move a journal away from its side.
    TENTATIVE_COMMITS(16),

    /// SQL's publications. An older node could not read a catalog with them.
    PUBLICATIONS(16),

    /// The extension `vector`: its types in the catalog, and its functions in the programs of
    /// scans. An older node could read neither.
    VECTORS(16),

    /// A table's whole row, stored as `t.*` in a check or index. An older node would not follow
    /// later changes of the table.
    WHOLE_ROWS(16),

    /// The ids of Kafka's topics in the checkpoint of a sink. An older node could not read them.
    SINK_TOPIC_IDS(16),

    /// The shard program of Kafka's topics, groups and transactions, which an older node lacks.
    TOPICS(16);

    private final int since;

    Feature(int since) {
        this.since = since;
    }

    /// The first cluster version that has it.
    public int since() {
        return since;
    }
}

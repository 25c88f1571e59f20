package io.capstan.operatorsim.application;

import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.List;
import java.util.function.BiFunction;

/// A kind of table: one row of the table of operations.
///
/// @param protocol with `policy` and `workload`: what runs beside it, as for `capstan sim`
/// @param factory makes the application for a table's name
public record Kind(
        String name,
        String protocol,
        String policy,
        String workload,
        Promise promise,
        BiFunction<Cluster, String, Application> factory) {
    /// What becomes of an acknowledged write.
    public enum Promise {
        /// Every later read finds it.
        READ,
        /// It stays while its replica does, and reads find it in the end.
        KEPT,
        /// A crash or a new leader may lose it.
        NONE
    }

    public static final List<Kind> ALL =
            List.of(
                    keyValues("raft", "raft", "", Promise.READ),
                    keyValues("paxos", "paxos", "", Promise.READ),
                    keyValues("primary-backup", "primary_backup", "ack=sync", Promise.READ),
                    keyValues("primary-backup-async", "primary_backup", "ack=async", Promise.NONE),
                    keyValues("pbft", "pbft", "", Promise.READ),
                    keyValues("quorum", "quorum", "conflict=lww", Promise.READ),
                    keyValues(
                            "quorum-one",
                            "quorum",
                            "conflict=lww,read_quorum=one,write_quorum=one",
                            Promise.KEPT),
                    keyValues("quorum-sloppy", "quorum", "conflict=lww,sloppy=on", Promise.KEPT),
                    keyValues(
                            "quorum-conditional",
                            "quorum",
                            "conflict=lww,conditional=on",
                            Promise.READ),
                    keyValues("siblings", "quorum", "conflict=siblings", Promise.READ),
                    keyValues("multi-primary", "multi_primary", "conflict=lww", Promise.KEPT),
                    new Kind(
                            "crdt",
                            "quorum",
                            "conflict=crdt",
                            "",
                            Promise.READ,
                            (cluster, table) ->
                                    new Counters(
                                            cluster, table, "replication=quorum,conflict=crdt")),
                    new Kind(
                            "memory",
                            "raft",
                            "",
                            "memory",
                            Promise.NONE,
                            (cluster, table) ->
                                    new KeyValues(
                                            cluster, table, "durability=memory,max_bytes=1MiB")),
                    beside(
                            "feeds",
                            "range",
                            (cluster, table) ->
                                    new KeyValues(cluster, table, "partitioning=range")),
                    beside(
                            "transactions",
                            "directory",
                            (cluster, table) ->
                                    new KeyValues(
                                            cluster,
                                            table,
                                            "partitioning=directory,placement=region=eu")),
                    beside(
                            "transactions",
                            "transactions",
                            (cluster, table) -> new TablePair(cluster, table, "")),
                    beside(
                            "sagas",
                            "sagas",
                            (cluster, table) ->
                                    new SagaSteps(cluster, table, "partitioning=range")),
                    sql("sql", ""),
                    sql("sql-partitioned", "PARTITION BY HASH (k)"),
                    beside(
                            "sql-values",
                            "sql-large-values",
                            (cluster, table) -> new SqlTable(cluster, table, "", true)),
                    sql("sql-placed", "WITH (placement = 'region=eu')"),
                    sql("sql-directory", "WITH (partitioning = 'directory')"),
                    sql(
                            "sql-quorum",
                            "WITH (replication = 'quorum', conflict = 'lww', shards = 2)"),
                    sql(
                            "sql-whole-rows",
                            "WITH (replication = 'quorum', conflict = 'lww', conditional = 'on', shards = 2)"),
                    new Kind(
                            "sql-multi-primary",
                            "raft",
                            "",
                            "sql",
                            Promise.KEPT,
                            (cluster, table) ->
                                    new SqlTable(
                                            cluster,
                                            table,
                                            "WITH (replication = 'multi_primary', shards = 2)",
                                            false)),
                    beside("cql", "cql", (cluster, table) -> new CqlTable(cluster, table, "")),
                    beside(
                            "cql",
                            "cql-one-region",
                            (cluster, table) -> new CqlTable(cluster, table, "eu")),
                    beside(
                            "cql",
                            "cql-two-regions",
                            (cluster, table) -> new CqlTable(cluster, table, "eu,us")),
                    beside(
                            "cql",
                            "cql-counters",
                            (cluster, table) -> new CqlCounters(new CqlTable(cluster, table, ""))),
                    beside(
                            "dynamodb",
                            "dynamodb",
                            (cluster, table) -> new DynamoTable(cluster, table, true)),
                    beside(
                            "dynamodb",
                            "dynamodb-quorum",
                            (cluster, table) -> new DynamoTable(cluster, table, false)),
                    beside("etcd", "etcd", EtcdKeys::new),
                    beside(
                            "redis",
                            "redis",
                            (cluster, table) -> new RedisKeys(cluster, table, false)),
                    new Kind(
                            "redis-memory",
                            "raft",
                            "",
                            "redis",
                            Promise.NONE,
                            (cluster, table) -> new RedisKeys(cluster, table, true)),
                    beside("zookeeper", "zookeeper", ZooKeeperNodes::new),
                    beside(
                            "kafka",
                            "kafka",
                            (cluster, table) -> new KafkaTopic(cluster, table, false)),
                    beside(
                            "kafka",
                            "kafka-transactions",
                            (cluster, table) -> new KafkaTopic(cluster, table, true)),
                    beside(
                            "sql-buckets",
                            "sql-buckets",
                            (cluster, table) ->
                                    new SqlTable(
                                            cluster, table, "", false, " WITH (buckets = 2)")));

    private static Kind keyValues(String name, String protocol, String policy, Promise promise) {
        String options = "replication=" + protocol + (policy.isEmpty() ? "" : "," + policy);
        return new Kind(
                name,
                protocol,
                policy,
                "",
                promise,
                (cluster, table) -> new KeyValues(cluster, table, options));
    }

    private static Kind sql(String name, String clause) {
        return beside("sql", name, (cluster, table) -> new SqlTable(cluster, table, clause, false));
    }

    private static Kind beside(
            String workload, String name, BiFunction<Cluster, String, Application> factory) {
        return new Kind(name, "raft", "", workload, Promise.READ, factory);
    }

    /// Throws [IllegalArgumentException] if there is none.
    public static Kind named(String name) {
        return ALL.stream()
                .filter(kind -> kind.name.equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "there is no kind of table '"
                                        + name
                                        + "'; there are "
                                        + ALL.stream().map(Kind::name).toList()));
    }

    /// How many its tables have unless somebody asks for more.
    public int replicas() {
        return SimulatedProtocol.named(protocol).declared().rules().defaultReplicas();
    }
}

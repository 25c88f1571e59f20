package io.capstan.server.config;

import io.capstan.server.NodeSettings;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.postgres.PostgresSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Settings of the SQL port, and the memory budget of which it has a part.
final class SqlSchema {
    static final Setting<String> LISTEN =
            Setting.of(
                    "sql.listen",
                    "--sql",
                    new EndpointType(),
                    new DefaultValue.Derived<>(
                            "the host of listen, with a port "
                                    + (LocalPorts.SQL - LocalPorts.NATIVE)
                                    + " above: "
                                    + LocalPorts.SQL
                                    + " for "
                                    + LocalPorts.NATIVE,
                            SqlSchema::sqlOfListen),
                    "The address for PostgreSQL clients. If the default is taken, the node warns"
                            + " and uses a free loopback port.");
    static final Setting<Long> MAX_CONNECTIONS =
            Setting.of(
                    "sql.max_connections",
                    "",
                    RangeType.count("connections", 1, 100_000),
                    new DefaultValue.Derived<>(
                            "8 for each MiB of heap and at most half the limit of open files, within 500 to 10000",
                            _ -> Optional.of((long) PostgresSettings.defaultMaxConnections())),
                    "The most SQL sessions on this node. One more is refused with SQLSTATE 53300.");
    static final Setting<Long> MAX_THREADS =
            Setting.of(
                    "sql.max_threads",
                    RangeType.count("threads", 1, 10_000),
                    (long) PostgresSettings.DEFAULT_MAX_THREADS,
                    "The most SQL statements that have a thread at once. Others wait. Up to 64 more threads are reserved for logins and for sessions that hold or release locks.");
    static final Setting<Duration> WRITE_TIMEOUT =
            Setting.of(
                    "sql.write_timeout",
                    RangeType.time(Duration.ofSeconds(1), Duration.ofHours(1)),
                    PostgresSettings.DEFAULT_WRITE_TIMEOUT,
                    "A SQL client that reads none of its answers for this long is disconnected.");

    static final Setting<Long> MEMORY =
            Setting.of(
                    "sql.memory",
                    "",
                    RangeType.size(1L << 20, 1L << 40),
                    new DefaultValue.Derived<>(
                            "a third of the heap",
                            _ -> Optional.of(PostgresSettings.defaultMemoryBytes())),
                    "What all SQL sessions on this node may hold together. Beyond it, a statement fails with SQLSTATE 53200.");

    static final Setting<Long> MEMORY_BUDGET =
            Setting.of(
                    "memory_budget",
                    "",
                    RangeType.size(1L << 20, 1L << 40),
                    new DefaultValue.Derived<>(
                            "three eighths of the heap, or sql.memory if that is more",
                            given ->
                                    Optional.of(
                                            Math.max(
                                                    NodeSettings.defaultMemoryBytes(),
                                                    given.of(MEMORY)))),
                    "What SQL sessions, gateways, sagas and applied entries may hold together. Beyond it, large requests are refused.");

    static final Setting<Long> TEMPORARY_FILES =
            Setting.of(
                    "sql.temporary_files",
                    RangeType.size(0, 1L << 44),
                    PostgresSettings.DEFAULT_TEMPORARY_BYTES,
                    "What the temporary files of SQL statements in the data folder may hold together. Beyond it, a statement fails with SQLSTATE 53400. With 0, nothing spills to disk.");

    static final Setting<Duration> MAX_SNAPSHOT_AGE =
            Setting.of(
                    "sql.max_snapshot_age",
                    RangeType.time(Duration.ofSeconds(1), Duration.ofHours(1)),
                    PostgresSettings.DEFAULT_MAX_SNAPSHOT_AGE,
                    "For so long, the statements and transactions of this node keep the old versions that they read, whatever version_age is. Beyond it, they fail with SQLSTATE 72000.");

    static final List<Setting<?>> ALL =
            List.of(
                    LISTEN,
                    MAX_CONNECTIONS,
                    MAX_THREADS,
                    WRITE_TIMEOUT,
                    MEMORY,
                    TEMPORARY_FILES,
                    MAX_SNAPSHOT_AGE,
                    MEMORY_BUDGET);

    private SqlSchema() {}

    /// Empty if the port of `listen` is too high.
    private static Optional<String> sqlOfListen(Configuration given) {
        String listen = given.of(NodeSchema.LISTEN);
        int port = LocalPorts.sqlOf(EndpointType.port(listen));
        return port > 0 ? Optional.of(EndpointType.host(listen) + ":" + port) : Optional.empty();
    }
}

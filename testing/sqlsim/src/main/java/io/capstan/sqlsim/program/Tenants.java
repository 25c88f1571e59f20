package io.capstan.sqlsim.program;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlstore.SqlDirectoryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds rows to a directory table and gives them other tenants, while the simulator moves the
/// partitions. Now and then it changes the table, which must keep its directory.
///
/// Law: every row is there once, and the index within the partitions finds the same rows as the
/// table and the index outside them.
public final class Tenants implements Program {
    /// What a campaign with this program must have committed at least once.
    public enum Mark implements CoverageMark {
        TENANT_ROW_ADDED,
        TENANT_ROW_MOVED,
        DIRECTORY_TABLE_CHANGED
    }

    static final String DIRECTORY = " WITH (partitioning = 'directory')";
    private static final int TENANT_COUNT = 4;
    private static final double SCHEMA_CHANGES = 0.1;
    private static final List<List<String>> CHANGES =
            List.of(
                    List.of("REINDEX TABLE bookings"),
                    List.of("ALTER TABLE bookings ALTER value TYPE bigint USING value + 0"),
                    List.of(
                            "LOCK TABLE bookings",
                            "CREATE TABLE kept AS TABLE bookings",
                            "TRUNCATE bookings",
                            "INSERT INTO bookings TABLE kept",
                            "DROP TABLE kept"));

    private final NumberedWrites bookings = new NumberedWrites("booking");
    private @Nullable TableId keyspace;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE bookings (tenant int, id bigint, value bigint, PRIMARY KEY (tenant, id))"
                        + DIRECTORY,
                "CREATE UNIQUE INDEX ON bookings (tenant, value)",
                "CREATE INDEX ON bookings (value)");
    }

    /// Call it once the schema exists. Returns whether it has found the table.
    public boolean locate(SqlProcess process) {
        CapstanClient client = process.client();
        SqlDirectoryTable.find(client, "bookings")
                .ifPresent(table -> keyspace = client.table(table.keyspace()).id());
        return keyspace != null;
    }

    /// The first key of some partition.
    public Optional<ClientLoad.HotKey> anyPartition(Randomness random) {
        PartitionLayout layout = PartitionedKeys.layout(Optional.of(PartitionFormat.SQL_INTEGER));
        Bytes prefix = KeyEncoding.encode(SqlType.INT4, anyTenant(random));
        return Optional.ofNullable(keyspace)
                .map(table -> new ClientLoad.HotKey(table, layout.span(prefix).from()));
    }

    private static long anyTenant(Randomness random) {
        return random.between(1, TENANT_COUNT);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.begin();
        if (random.chance(SCHEMA_CHANGES)) {
            random.pick(CHANGES).forEach(attempt::execute);
            attempt.markOnCommit(Mark.DIRECTORY_TABLE_CHANGED);
            return;
        }
        long tenant = anyTenant(random);
        attempt.execute("INSERT INTO bookings VALUES ($1, $2, $2)", tenant, bookings.add(attempt));
        attempt.markOnCommit(Mark.TENANT_ROW_ADDED);
        if (random.nextBoolean()) return;
        attempt.pause();
        attempt.execute(
                "UPDATE bookings SET tenant = $2 WHERE tenant = $1 AND id = (SELECT min(id) FROM bookings WHERE tenant = $1)",
                tenant,
                anyTenant(random));
        attempt.markOnCommit(Mark.TENANT_ROW_MOVED);
    }

    @Override
    public void audit(SqlAudit audit) {
        Set<Long> all = audit.rows("bookings").keySet();
        bookings.check(audit, all);
        List<Long> indexed = new ArrayList<>();
        for (int tenant = 1; tenant <= TENANT_COUNT; tenant++)
            indexed.addAll(
                    audit.query(
                                    "SELECT id FROM bookings WHERE tenant = "
                                            + tenant
                                            + " AND value > 0")
                            .numbers());
        audit.require(
                indexed.size() == all.size() && indexed.containsAll(all),
                ViolationCollector.INDEX,
                () -> "the bookings are " + all + ", but those of the tenants are " + indexed);
    }
}

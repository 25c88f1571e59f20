package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.id.NodeId;
import io.capstan.core.protocol.ReplicationOptions;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Row;
import io.capstan.node.actor.HostObserver;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldObserver;
import io.capstan.sim.world.WorldOptions;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// SQL that outlasts a `version_age` of one second, on three simulated nodes.
@Tag("slow")
class LongSnapshotTest {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final String SUM = "select sum(n) from t";

    private static final WorldObserver NOBODY =
            new WorldObserver() {
                @Override
                public HostObserver hostObserver(int place) {
                    return HostObserver.NONE;
                }

                @Override
                public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

                @Override
                public void eventOccurred(int place, String what) {}
            };

    private final World world =
            new World(
                    new WorldOptions(
                            1,
                            3,
                            3,
                            LinkProfile.RELIABLE,
                            ReplicationOptions.DEFAULT,
                            1 << 20,
                            Duration.ofMillis(1_500),
                            new LogOptions(1 << 20, 8, 16_384, 1 << 20, 1 << 20, 16L << 20),
                            250),
                    NOBODY);
    private final List<SqlConnection> connections = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private SqlConnection reader;
    private SqlConnection writer;

    @BeforeEach
    void createTable() {
        world.useNewestVersion();
        for (int place = 1; place <= 3; place++) world.startNode(place, "n" + place);
        pass(10);
        reader = connect(1);
        writer = connect(2);
        run(writer, "create table t (id int primary key, n int) with (version_age = '1s')");
        run(writer, "insert into t select g, 1 from generate_series(1, 10) g");
    }

    @AfterEach
    void endThreads() {
        connections.forEach(connection -> connection.process().end());
    }

    @Test
    void aTransactionKeepsItsSnapshotWhileTheOtherNodesRestart() {
        run(reader, "begin isolation level repeatable read", SUM);
        update();
        for (int place : List.of(2, 3, 2, 3)) {
            world.node(place).crash(FaultKind.CRASH, 0, 10 * SECOND_NANOS);
            pass(25);
            assertThat(run(reader, SUM)).containsExactly(10L);
        }
    }

    @Test
    void aHoldEndsWithItsTransaction() {
        run(reader, "begin isolation level repeatable read", SUM);
        pass(3);
        assertThat(holds()).hasSize(1);
        run(reader, "commit");
        pass(11);
        assertThat(holds()).isEmpty();
    }

    @Test
    void shortStatementsAndHeldLocksHoldNothing() {
        run(
                reader,
                "select pg_advisory_lock(1)",
                "begin isolation level read committed",
                "lock table t in access share mode");
        for (int second = 0; second < 8; second++) {
            if (second < 4) run(reader, SUM);
            pass(1);
            assertThat(holds()).isEmpty();
        }
    }

    @Test
    void theHoldOfADeadNodeEndsAndTheNextHolderRemovesItsRow() {
        run(reader, "begin isolation level repeatable read", SUM);
        pass(3);
        Bytes ofReader = holds().getFirst().key();
        reader.process().end();
        pass(70);
        run(writer, "begin isolation level repeatable read", SUM);
        pass(3);
        assertThat(holds()).extracting(Row::key).hasSize(1).doesNotContain(ofReader);
    }

    @Test
    void aSnapshotWhoseHoldWasLostIsTooOld() {
        run(reader, "begin isolation level repeatable read", SUM);
        pass(3);
        Bytes hold = holds().getFirst().key();
        on(
                writer.process(),
                () -> {
                    writer.process().client().systemTable().delete(hold);
                    return hold;
                });
        update();
        pass(8);
        assertThatThrownBy(() -> run(reader, SUM))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo("72000"));
    }

    private void update() {
        run(writer, "update t set n = n + 1");
    }

    private List<Row> holds() {
        Bytes from = VersionHold.PREFIX;
        Table system = writer.process().client().systemTable();
        return on(
                writer.process(),
                () ->
                        system.page(from, from.prefixEnd(), 10, Bytes.EMPTY, ReadOptions.DEFAULT)
                                .rows());
    }

    private SqlConnection connect(int place) {
        var process =
                new SqlProcess(
                        world, world.node(place), 3 + place, new Randomness(place), failures::add);
        connections.add(
                on(process, () -> new SqlConnection(process, "capstan", place, false, _ -> {})));
        return connections.getLast();
    }

    /// The numbers that the last statement returns.
    private List<Long> run(SqlConnection connection, String... statements) {
        return on(
                        connection.process(),
                        () -> Stream.of(statements).map(sql -> connection.execute(sql)).toList())
                .getLast()
                .numbers();
    }

    private <T> T on(SqlProcess process, Supplier<T> work) {
        List<T> result = new ArrayList<>();
        process.startThread(0, () -> result.add(work.get()), () -> {});
        world.runUntil(() -> result.size() + failures.size() > 0, 60 * SECOND_NANOS);
        if (!failures.isEmpty()) throw (RuntimeException) failures.removeFirst();
        return result.getFirst();
    }

    private void pass(int seconds) {
        world.runFor(seconds * SECOND_NANOS);
    }
}

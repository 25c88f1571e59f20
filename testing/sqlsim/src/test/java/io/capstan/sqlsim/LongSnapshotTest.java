package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.request.Row;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// SQL that outlasts a `version_age` of one second, on three simulated nodes.
class LongSnapshotTest extends SimulatedSqlCases {
    private static final String SUM = "select sum(n) from t";

    private SqlConnection reader;
    private SqlConnection writer;

    @BeforeEach
    void createTable() {
        reader = connect(1);
        writer = connect(2);
        run(writer, "create table t (id int primary key, n int) with (version_age = '1s')");
        run(writer, "insert into t select g, 1 from generate_series(1, 10) g");
    }

    @Test
    @Tag("slow")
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
}

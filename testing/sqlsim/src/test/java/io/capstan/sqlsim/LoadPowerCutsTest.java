package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All nodes lose their power at once, after each batch with blocks that a store takes. It has
/// ingested every second one.
@Tag("slow")
class LoadPowerCutsTest extends SimulatedSqlCases {
    private static final long ROWS = 40;

    @Test
    void aLoadIsWholeIfItWasAcknowledgedAndOtherwiseWholeOrAbsent() {
        SqlConnection session = connect(1);
        run(session, "create table t (id int primary key, load int)", "create index on t (load)");
        List<String> acknowledged = new ArrayList<>();
        int load = 0;
        while (acknowledged.isEmpty()) {
            long cutAt = batchesWithBlocks() + ++load;
            start(session, load, acknowledged);
            world.runUntil(
                    () -> batchesWithBlocks() >= cutAt || !acknowledged.isEmpty(),
                    60 * SECOND_NANOS);

            world.nodes().forEach(node -> node.crash(FaultKind.CRASH, 0, SECOND_NANOS));
            session.process().end();
            pass(8);

            session = connectAgain(1, load);
            assertThat(run(session, "select count(*) from t where load = " + load).getFirst())
                    .isIn(acknowledged.isEmpty() ? List.of(0L, ROWS) : List.of(ROWS));
            assertThat(run(session, "check table t")).isEmpty();
        }
        assertThat(load).as("cuts").isGreaterThan(6);
    }

    private long batchesWithBlocks() {
        return world.nodes().stream()
                .mapToLong(node -> node.devices().store().batchesWithBlocks())
                .sum();
    }

    private static void start(SqlConnection session, int load, List<String> acknowledged) {
        String insert = "insert into t select n, " + load + " from generate_series";
        session.process()
                .startThread(
                        0,
                        () -> {
                            session.execute("begin isolation level read committed");
                            session.execute("set local capstan.staging_threshold = 2");
                            session.execute("truncate t");
                            for (int from = 0; from < ROWS; from += 10)
                                session.execute(insert + "(" + from + ", " + (from + 9) + ") n");
                            session.execute("commit");
                            acknowledged.add("commit");
                        },
                        () -> {});
    }
}

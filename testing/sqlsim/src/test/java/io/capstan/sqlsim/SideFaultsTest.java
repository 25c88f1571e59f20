package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sim.disk.SimDisk;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a side does when its node has a fault besides the cut.
@Tag("slow")
class SideFaultsTest extends TentativeCases {
    private int starts;

    /// `meanwhile` runs while node 1 is off.
    private void restart(Runnable meanwhile) {
        world.node(1).switchOff();
        here.process().end();
        meanwhile.run();
        pass(1);
        world.node(1).switchOn();
        pass(3);
    }

    /// Returns whether node 1 then commits tentatively.
    private boolean goesOnAlone() {
        SqlProcess process = startProcess(1, ++starts);
        process.keepSide();
        pass(14);
        here = connect(process);
        return rows(here, "select capstan_is_tentative()::int").equals("1");
    }

    private SqlConnection connect(SqlProcess process) {
        return on(process, () -> new SqlConnection(process, "capstan", 1, false, _ -> {}));
    }

    @Test
    void aNodeThatStartsIntoACutDoesNotGoBackToAnEarlierCut() {
        apart("delete from t where id = 1", "delete from t where id = 2");
        restart(this::cutNow);

        assertThat(goesOnAlone()).isFalse();
    }

    @Test
    void aNodeThatStartsTwiceInACutDoesNotGoBackToItsLastFlush() {
        pass(15);
        restart(this::cutNow);
        pass(8);
        restart(() -> {});

        assertThat(goesOnAlone()).isFalse();
    }

    @Test
    void aSideThatRestartsContinuesItsEpisode() {
        cut();
        run(here, "delete from t where id = 1");
        restart(() -> pass(30));

        assertThat(goesOnAlone()).isTrue();
        assertThat(rows(here, "select id from t")).isEqualTo("2");
    }

    @Test
    void theFirstSessionAfterARestartWaitsForTheReplay() {
        cut();
        run(here, "insert into t (name) values ('c')");
        restart(() -> world.network().heal());
        SqlProcess process = startProcess(1, ++starts);
        here = connect(process);
        process.keepSide();

        run(here, "delete from t where name = 'c'");
        pass(10);
        assertEverywhere("select name from t order by 1", "a b");
    }

    @Test
    void aSideWhoseClockWasAheadReplaysAndStopsNoOtherSql() {
        cut();
        restart(() -> world.node(1).clock().setOffset(3_600_000));
        assertThat(goesOnAlone()).isTrue();
        run(here, "insert into t (name) values ('c')");
        restart(() -> world.node(1).clock().setOffset(0));
        startProcess(1, ++starts).keepSide();
        heal();
        pass(15);

        assertThat(rows(there, "select waiting from capstan_sides")).isEqualTo("0 0 0");
        rows(there, "select capstan_remove_side('n1', true)");
        run(there, "insert into t (name) values ('d')");
        assertThat(rows(there, "select name from t order by id")).isEqualTo("a b c d");
    }

    @Test
    void aSideWithAFullDiskRefusesWritesAndReplays() {
        cut();
        run(here, "insert into t (name) values ('c')");
        SimDisk disk = world.node(1).devices().disk();
        var _ = disk.write("filler", 0, Bytes.wrap(new byte[19 << 18]));
        var _ = disk.write("room", 0, Bytes.wrap(new byte[1 << 18]));
        disk.fill();
        disk.delete("room");
        pass(2);
        assertFails("53100", "insert into t (name) values ('d')");
        heal();

        assertEverywhere("select name from t order by id", "a b c");
        assertThat(rows(there, "select state from capstan_sides")).isEqualTo("idle idle idle");
    }
}

package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.kernel.cell.Debit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counters with a lower bound in multi-primary tables.
@Tag("slow")
class BoundedCountersTest extends ConstraintCases {
    private static final String SHARES =
            "select state, amount from capstan_shares('t') order by node, state";

    private void createStock(int pieces) {
        create(
                "pieces int check (pieces >= 0)",
                ", counters = pieces",
                "insert into t values (1, " + pieces + ")");
    }

    private static String sell(int pieces) {
        return "update t set pieces = pieces - " + pieces;
    }

    @Test
    void eachSideSellsItsShare() {
        createStock(9);
        assertEverywhere(SHARES, "free|3 free|3 free|3");
        cut();
        pass(5);
        run(here, sell(3));
        run(there, sell(5));
        long start = world.now();
        assertFails("57P03", sell(1));
        assertFails("57P03", sell(100));
        assertFails(there, "57P03", sell(2));
        assertFails(there, "57P03", "update t set pieces = 50");
        assertFails(there, "57P03", "delete from t");
        assertFails("57P03", "insert into t values (2, 1)");
        assertThat(world.now() - start).isLessThan(SECOND_NANOS);
        run(here, "update t set pieces = pieces + 2", sell(2));
        heal();
        run(here, sell(1));
        assertFails("23514", sell(1));
        assertEverywhere("select pieces from t", "0");
    }

    @Test
    void anAssignmentThatHasLostItsLockFails() {
        create(
                "pieces int check (pieces >= 0)",
                ", counters = pieces, updates = assigned",
                "insert into t values (1, 9)");
        run(here, "begin", "update t set pieces = 12");
        loseLocks(here);
        run(there, "update t set pieces = 15");
        assertFails("40001", "commit");
        assertEverywhere("select sum(amount) from capstan_shares('t')", "15");
    }

    @Test
    void aSaleThatBorrowsForManyRowsOutlastsItsDeadline() {
        createStock(9);
        run(here, "insert into t select generate_series(2, 100), 9");
        for (int far = 2; far <= 3; far++) world.network().addDelay(1, far, SECOND_NANOS / 16);
        run(here, "begin", sell(4), "commit");
        pass(1);
        assertEverywhere(
                "select state, sum(amount) from capstan_shares('t') group by 1", "free|500");
    }

    @Test
    void theLaterOfTwoCommitsFailsAndKeepsNothing() {
        createStock(3);
        run(
                here,
                "insert into t values (2, 3)",
                "begin",
                sell(1) + " where id = 2",
                sell(2) + " where id = 1");
        run(there, sell(2) + " where id = 1");
        assertFails("23514", "commit");
        pass(1);
        assertEverywhere("select state, sum(amount) from capstan_shares('t') group by 1", "free|4");
    }

    @Test
    void assignmentsAndNewRowsReplaceTheSupply() {
        createStock(9);
        for (String change :
                List.of(
                        "update t set pieces = 4",
                        "update t set pieces = 4",
                        "delete from t; insert into t values (1, 4)",
                        "begin; delete from t; insert into t values (1, 4); commit",
                        "delete from t; insert into t values (1); update t set pieces = coalesce(pieces, 4)",
                        "insert into t values (1, 4) on conflict (id) do update set pieces = t.pieces + 4")) {
            run(there, change.split("; "));
            pass(1);
            assertEverywhere("select sum(amount) from capstan_shares('t')", "4");
            run(here, sell(4));
            pass(1);
        }
        assertFails("23514", "update t set pieces = -1");
    }

    @Test
    void theCleanerSpreadsAnIncrement() {
        createStock(0);
        run(there, "update t set pieces = pieces + 30");
        runCleaner();
        assertEverywhere(SHARES, "free|10 free|10 free|10");
    }

    @Test
    void aDecimalKeepsItsBoundThroughConversions() {
        create(
                "pieces numeric(8,2) check (pieces > -1.5)",
                ", counters = pieces",
                "insert into t values (1, 1)");
        assertFails("0A000", "alter table t add check (pieces < 100)");
        assertFails("0A000", "alter table t set (replication = quorum)");
        run(here, sell(2), "alter table t set (replication = raft)");
        assertFails("23514", sell(1));
        run(here, "alter table t set (replication = multi_primary, counters = pieces)");
        assertEverywhere("select sum(amount) from capstan_shares('t')", "0.49");
        run(there, "update t set pieces = pieces - 0.49");
        assertFails("23514", "update t set pieces = pieces - 0.01");
    }

    @Test
    void theShareOfAMovedReplicaReturnsWithoutARecount() {
        createStock(9);
        run(here, sell(1));
        replaceNode(false);
        assertEverywhere(SHARES, "free|3 free|3 free|0 moving|2");
        runCleaner();
        assertEverywhere("select state, sum(amount) from capstan_shares('t') group by 1", "free|8");
        run(here, sell(8));
        assertFails("23514", sell(1));
    }

    @Test
    void theShareOfALostDiskIsFrozenUntilARecount() {
        createStock(9);
        cut();
        run(here, sell(2));
        replaceNode(true);
        run(here, "vacuum t", sell(6));
        assertFails("57P03", sell(1));
        assertFails("57P03", "alter table t set (replication = raft)");
        run(here, "update t set pieces = 1", sell(1));
        assertFails("23514", sell(1));
    }

    @Test
    void theReservationOfACrashedCommitReturns() {
        createStock(9);
        crashDuring(sell(2), request -> Debit.in(request) != null);
        assertEverywhere(SHARES, "free|1 reserved|2 free|3 free|3");
        run(there, sell(9));
        assertFails(there, "23514", sell(1));
    }

    @Test
    void theCleanerDoesNotRestForItsWaits() {
        createStock(9);
        crashDuring(sell(2), request -> Debit.in(request) != null);
        runCleaner();
        run(there, "update t set pieces = pieces + 90");
        pass(30);
        runCleaner();
        assertEverywhere("select min(amount) > 10 from capstan_shares('t')", "true");
    }

    @Test
    void aRestoreFreezesAllShares() {
        createStock(9);
        restoreBackupAround(sell(2));
        assertFails("57P03", "vacuum t", sell(1));
        run(here, "select capstan_recount('t')", sell(7));
        assertFails("23514", sell(1));
    }

    @Test
    void aNodeThatRestartsInTheMinoritySellsTheRestOfItsShare() {
        createStock(9);
        run(here, sell(1));
        restartInMinority();
        run(here, sell(2));
        assertFails("57P03", sell(1));
    }
}

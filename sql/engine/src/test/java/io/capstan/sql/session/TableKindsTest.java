package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Temporary tables, deferrable keys and partitions beside a second session.
final class TableKindsTest {
    private final TestDatabase first = new TestDatabase();
    private final TestDatabase second = first.connect();

    @Test
    void aTemporaryTableBelongsToItsSession() {
        first.execute("create temp table t (a int); insert into t values (1)");

        assertThat(second.outcome("table t")).isEqualTo("42P01");
        second.execute("create temp table t (a int); insert into t values (2)");
        assertThat(first.rows("table t")).containsExactly("1");
    }

    @Test
    void ofTwoWritersOfADeferredKeyOnlyOneCommits() {
        first.execute("create table t (a int unique deferrable initially deferred)");
        first.execute("begin; insert into t values (1)");
        second.execute("begin; insert into t values (1)");

        assertThat(first.outcome("commit")).isEqualTo("COMMIT");
        assertThat(second.outcome("commit")).isEqualTo("23505");
    }

    @Test
    void anOpenWriterCannotLeaveARowInTheDefaultPartitionThatANewOneShouldHave() {
        first.execute("create table p (a int) partition by list (a)");
        first.execute("create table rest partition of p default");
        first.execute("begin; insert into p values (1)");

        first.store().loseLocks();
        second.execute("create table ones partition of p for values in (1)");

        assertThat(first.outcome("commit")).isEqualTo("40001");
        assertThat(second.rows("table p")).isEmpty();
    }

    @Test
    void aWriterThatWaitedForAMovedRowDoesNotLoseItsUpdateSilently() {
        first.execute("create table p (a int primary key, n int) partition by list (a)");
        first.execute("create table ones partition of p for values in (1)");
        first.execute("create table rest partition of p default; insert into p values (1, 0)");
        first.execute("begin; update p set a = 2");
        var waiting = second.blockedOutcome("update p set n = n + 1");

        first.execute("commit");

        assertThat(waiting.join() + " " + first.rows("table p"))
                .isIn("40001 [2|0]", "UPDATE 1 [2|1]");
    }

    @Test
    void aCtidThatOnlyAnotherSessionKnowsIsRefused() {
        first.execute("create table t (a int); insert into t values (1)");
        String tid = "'" + first.rows("select ctid from t").getFirst() + "'::tid";

        for (String condition :
                List.of(
                        "ctid = ?",
                        "ctid <> ?",
                        "ctid >= ?",
                        "ctid not in (?, ?)",
                        "ctid in (select ?)"))
            assertThat(second.outcome("delete from t where " + condition.replace("?", tid)))
                    .as(condition)
                    .isEqualTo("0A000");
        assertThat(first.outcome("delete from t where ctid = " + tid)).isEqualTo("DELETE 1");
    }

    @Test
    void aColumnMayHaveTheNameOfASystemColumn() {
        first.execute("create table boxes (xmin int, ctid text, tableoid text)");
        first.execute("insert into boxes values (1, 'a', 'b'); alter table boxes add xmax int");
        first.execute("update boxes set xmax = xmin + 1 where ctid = 'a'");

        assertThat(first.rows("select xmax, ctid, boxes.tableoid from boxes"))
                .containsExactly("2|a|b");
    }

    @Test
    void aColumnOrVariableNamedXminHidesTheVersion() {
        first.execute("create table boxes (xmin int); insert into boxes values (1)");
        first.execute("create table points (x int); insert into points values (1), (2)");
        first.execute(
                "create function beyond(xmin int) returns int language plpgsql as 'begin return (select x from points where x > xmin); end'");
        assertThat(first.rows("select beyond(1), (select x from points where x > xmin) from boxes"))
                .containsExactly("2|2");
    }

    @Test
    void rowsFromBeforeTheUpgradeHaveVersionsAfterIt() {
        first.store().setClusterVersion(13);
        first.execute("create table t (n int); insert into t values (1)");
        assertThat(first.outcome("select xmin from t")).isEqualTo("0A000");
        first.store().setClusterVersion(14);
        String update =
                "update t set n = n where xmin = " + first.rows("select xmin from t").getFirst();
        assertThat(first.outcome(update)).isEqualTo("UPDATE 1");
        assertThat(first.outcome(update)).isEqualTo("UPDATE 0");
    }
}

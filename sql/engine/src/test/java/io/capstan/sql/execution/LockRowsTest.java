package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Row locks between two sessions under READ COMMITTED.
class LockRowsTest {
    private static final String BEGIN = "begin isolation level read committed";

    private final TestDatabase first = new TestDatabase();
    private final TestDatabase second = first.connect();

    @BeforeEach
    void begin() {
        first.execute("create table jobs (id int primary key, done bool, tries int)");
        first.execute("insert into jobs select g, false, 0 from generate_series(1, 4) g");
        first.execute(BEGIN);
        second.execute(BEGIN);
    }

    @Test
    void aLimitLocksOnlyTheRowsThatItReturns() {
        String take =
                "select id from jobs where not done order by -id for update skip locked limit ";
        assertThat(first.rows(take + 1)).containsExactly("4");
        assertThat(second.rows(take + 2)).containsExactly("3", "2");
        assertThat(first.rows(take + 9)).containsExactly("4", "1");
    }

    @Test
    void aLockingSubqueryRunsOnce() {
        String next =
                "(select id from jobs where not done order by id limit 1 for update skip locked)";
        assertThat(first.rows("update jobs set done = true where id in " + next + " returning id"))
                .containsExactly("1");
        assertThat(
                        second.rows(
                                "delete from jobs j using "
                                        + next
                                        + " n where j.id = n.id returning j.id"))
                .containsExactly("2");
        assertThat(first.rows(next)).containsExactly("3");
    }

    @Test
    void aChangedRowIsCheckedAgainstASubqueryThatBecameAJoin() {
        first.execute("create index on jobs (tries); commit");
        first.execute(BEGIN + "; update jobs set tries = id where id < 3");
        String update =
                "update jobs set done = true where exists (select from (values (0), (2), (0)) v (n) where n = tries)";
        assertThat(second.rows("explain " + update)).noneMatch(line -> line.contains("Seq Scan"));
        var waiting = second.blockedOutcome(update);
        first.execute("commit");
        assertThat(waiting.join()).isEqualTo("UPDATE 3");
        assertThat(second.rows("select id from jobs where not done")).containsExactly("1");
    }

    @Test
    void sharedLocksConflictOnlyWithExclusiveOnes() {
        first.execute("select from jobs where id = 2 for share");
        assertThat(second.outcome("select from jobs for share nowait")).isEqualTo("SELECT 4");
        assertThat(second.outcome("select from jobs for update nowait")).isEqualTo("55P03");
    }

    @Test
    void afterAWaitTheNewestRowIsCheckedAndUsed() {
        first.execute("update jobs set done = id = 1, tries = 10 where id < 3");
        first.execute("delete from jobs where id = 3");
        var waiting = second.blockedOutcome("update jobs set tries = tries + 1 where not done");
        first.execute("commit");
        assertThat(waiting.join()).isEqualTo("UPDATE 2");
        assertThat(second.rows("select id, tries from jobs order by id"))
                .containsExactly("1|10", "2|11", "4|1");
    }

    @Test
    void afterAWaitJoinConditionsAreCheckedAgain() {
        first.execute("update jobs set tries = 1 where id = 1");
        var waiting =
                second.blockedOutcome(
                        "select from jobs join (values (0)) v (n) on n = tries for update");
        first.execute("commit");
        assertThat(waiting.join()).isEqualTo("SELECT 3");
    }
}

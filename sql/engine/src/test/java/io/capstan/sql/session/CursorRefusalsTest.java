package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.Portal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where a cursor cannot do what PostgreSQL's does, it fails.
class CursorRefusalsTest {
    private static final String REUSE =
            "update slots set pos = 25 where pos = 20; insert into slots values (20, 'new');";
    private static final String DECLARE =
            "begin; declare c cursor for select name from slots where pos > 10;";
    private static final String DELETE = "delete from slots where current of c";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createSlots() {
        db.execute(
                """
                create table slots (pos int primary key, name text); insert into slots values (10, 'a'), (20, 'b'), (30, 'c');
                create function take(int) returns int language sql as 'update slots set name = null where pos = $1 returning pos';
                create function look(int) returns int language plpgsql as 'begin return $1; end'
                """);
    }

    @Test
    void currentOfTakesNoRowThatAnotherSessionHasGivenTheKey() {
        db.execute(DECLARE + "fetch c");
        db.connect().execute(REUSE);
        assertThat(db.outcome(DELETE)).isEqualTo("40001");
    }

    @Test
    void thatHoldsAlsoAfterAWaitForItsLock() {
        db.execute(DECLARE + "fetch c");
        TestDatabase other = db.connect();
        other.execute("begin;" + REUSE);
        var deletion = db.blockedOutcome(DELETE);
        other.execute("commit");
        assertThat(deletion.join()).isEqualTo("40001");
    }

    @Test
    void itsOwnTransactionMayChangeAllButTheKeysOfUnreadRows() {
        assertThat(db.outcome(DECLARE + "update slots set name = ''; fetch c;" + REUSE + DELETE))
                .isEqualTo("DELETE 1");
        assertThat(db.outcome("rollback;" + DECLARE + REUSE + "fetch c;" + DELETE))
                .isEqualTo("0A000");
    }

    @Test
    void currentOfDoesNotSilentlyMissARowWithANewKey() {
        db.execute(DECLARE + "fetch c");
        db.connect().execute("update slots set pos = 25 where pos = 20");
        assertThat(db.outcome(DELETE)).isEqualTo("40001");
        assertThat(
                        db.outcome(
                                "rollback;"
                                        + DECLARE
                                        + "update slots set pos = pos + 1; fetch c;"
                                        + DELETE))
                .isEqualTo("0A000");
    }

    @Test
    void currentOfFindsNothingIfTheRowIsDeleted() {
        db.execute(DECLARE + "fetch c");
        db.connect().execute("delete from slots where pos = 20");
        assertThat(db.outcome(DELETE)).isEqualTo("DELETE 0");
    }

    @ParameterizedTest
    @CsvSource({"take, 1, 0A000, 3", "take, 3, DO, 0", "look, 1, DO, 3"})
    void noWriteForARowThatNobodyFetchesIsCommitted(
            String function, int fetched, String outcome, String left) {
        assertThat(
                        db.outcome(
                                "do $$ declare c cursor for select from slots where "
                                        + function
                                        + "(pos) > 0; begin open c; move forward "
                                        + fetched
                                        + " from c; close c; end $$"))
                .isEqualTo(outcome);
        assertThat(db.rows("select count(name) from slots")).containsExactly(left);
    }

    @ParameterizedTest
    @CsvSource({
        "select take(pos) from slots, 2, COMMIT, 1",
        "select take(pos) from slots for update, 2, COMMIT, 1",
        "select from slots where take(pos) > 0, 2, 0A000, 3",
        "select from slots where take(pos) > 0, 3, COMMIT, 0"
    })
    void thatHoldsAlsoForAPortal(String query, int fetched, String outcome, String left) {
        db.execute("begin");
        Portal portal = db.prepare(query).bind(new Object[0]);
        for (int i = 0; i < fetched; i++) {
            portal.expectRows(1);
            assertThat(portal.next()).isNotNull();
        }
        portal.close();
        assertThat(db.outcome("commit")).isEqualTo(outcome);
        assertThat(db.rows("select count(name) from slots")).containsExactly(left);
    }

    @Test
    void thatHoldsAlsoForACursorOutsideARoutine() {
        db.execute("begin; declare c cursor for select from slots where take(pos) > 0; fetch c");
        assertThat(db.outcome("commit")).isEqualTo("0A000");
    }

    @Test
    void aCursorDoesNotSkipTheRowWhoseFunctionHasFailed() {
        db.execute(
                "begin; declare c cursor for select look(1 / (pos - 20)) from slots; savepoint s");
        assertThat(db.outcome("fetch 2 c")).isEqualTo("22012");
        assertThat(db.outcome("rollback to s; fetch c")).isEqualTo("22012");
    }
}

package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A statement that waits for a row or table draws its values of sequences after the wait.
class DrawnOrderTest extends SimulatedSqlCases {
    private List<SqlConnection> sessions = List.of();
    private int commits;

    @BeforeEach
    void createTables() {
        sessions = List.of(connect(1), connect(2));
        run(
                sessions.getFirst(),
                "create table account (id int primary key, n int, revision bigserial)",
                "create table history (id bigserial primary key, account int, n int)",
                "create function keep() returns trigger language plpgsql as $$ begin insert into history (account, n) values (new.id, new.n); return null; end $$",
                "create trigger keep after insert or update of n on account for each row execute function keep()",
                "insert into account select g, 0 from generate_series(1, 3) g");
        // A busy sequence needs no commit, so its statements stay on the event loop.
        for (int i = 0; i < 140; i++)
            run(sessions.getLast(), "insert into history (account) values (0)");
        run(
                sessions.getLast(),
                "update account set n = 0 where id = 2",
                "insert into account values (4, 0)");
        pass(1);
    }

    /// The holder runs `last` and commits while the other session waits.
    private void whileWaiting(String holding, String waiting, String last) {
        run(sessions.getFirst(), "begin", holding);
        var sent = new SentStatement(sessions.getLast(), waiting);
        pass(1);
        assertThat(sent.answer()).isEqualTo("waits");
        run(sessions.getFirst(), last, "commit");
        world.runUntil(sent::isAnswered, 30 * SECOND_NANOS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    select id from account where id = 1 for update | update account set n = 2 where id = 1
                    select id from account where id = 1 for share  | update account set n = 2 where id = 1
                    delete from account where id = 1               | insert into account values (1, 2, 0)
                    lock account in share mode                     | update account set n = 2 where id = 1
                    lock history in exclusive mode                 | update account set n = 2 where id = 1
                    lock history in exclusive mode                 | insert into history (account, n) values (1, 2)
                    """)
    void theEntryOfTheWaitingStatementComesLast(String holding, String waiting) {
        whileWaiting(holding, waiting, "insert into history (account, n) values (1, 1)");
        assertThat(run(sessions.getFirst(), "select n from history where account = 1 order by id"))
                .containsExactly(0L, 1L, 2L);
    }

    @Test
    void aBlockOfValuesEndsWhenItsStatementLocksFurtherRows() {
        run(sessions.getFirst(), "insert into account select g, 0 from generate_series(5, 3000) g");
        whileWaiting(
                "select id from account where id = 3000 for update",
                "update account set revision = default",
                "insert into history (account, n) select 3000, nextval('account_revision_seq')");
        assertThat(
                        run(
                                sessions.getFirst(),
                                "select count(*) from history, account a where a.id = 3000 and history.n > revision"))
                .containsExactly(0L);
    }

    @Test
    void soItDoesWhenTheyAreShared() {
        run(sessions.getFirst(), "insert into account select g, 0 from generate_series(5, 3000) g");
        whileWaiting(
                "update account set revision = 0 where id = 3000",
                "insert into history (account, n) select id, 2 from account order by id for share",
                "insert into history (account, n) values (3000, 1)");
        assertThat(
                        run(
                                sessions.getFirst(),
                                "select n from history where account = 3000 order by id"))
                .containsExactly(0L, 1L, 2L);
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (operation instanceof CommitRequest) commits++;
    }

    @Test
    void rowsThatNobodyHasChangedLeaveTheBlockAlone() {
        run(sessions.getFirst(), "insert into account select g, 0 from generate_series(5, 3000) g");
        commits = 0;
        run(sessions.getFirst(), "insert into history (account) select id from account for update");
        assertThat(commits).isLessThan(15);
    }

    @Test
    void aDuplicateCostsOneValue() {
        run(sessions.getFirst(), "create unique index on history (n) where account = 9");
        long first =
                run(
                                sessions.getLast(),
                                "insert into history (account, n) values (9, 1) returning id")
                        .getFirst();
        var duplicate =
                new SentStatement(
                        sessions.getLast(), "insert into history (account, n) values (9, 1)");
        pass(1);
        assertThat(duplicate.answer()).isEqualTo("23505");
        assertThat(
                        run(
                                sessions.getLast(),
                                "insert into history (account, n) values (9, 2) returning id"))
                .containsExactly(first + 2);
    }
}

package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Invocation;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;

/// A node with a heap of 1 GiB runs single statements that write five million rows of existing
/// tables. `-Dcapstan.nodes=3` runs them on three nodes.
final class SqlLargeWritesIT extends LiveFixture {
    private static final int ROWS = scaled(60_000, 5_000_000);
    private static final int CHILDREN = scaled(300, 3000);

    @BeforeAll
    void createTables() {
        cluster.addJvmOption("-Xmx1g");
        found(Integer.getInteger("capstan.nodes", 1));
        for (String table : List.of("big", "other"))
            n1.sql("create table " + table + " (id bigint primary key, n int not null, note text)");
        n1.sql("insert into other values (0, 0, 'first')");
    }

    private int update(String statement) {
        try (SqlSession session = n1.sql().open()) {
            return session.update(statement);
        }
    }

    /// Returns when the statement has written a tenth of `big`.
    private CompletableFuture<Integer> beginLarge(String statement) {
        CompletableFuture<Integer> running = inBackground(() -> update(statement));
        String probe = "select from big where id = " + ROWS / 10 + " for share nowait";
        within(
                600,
                () -> {
                    if (!running.isDone()) n1.sql().fails(probe);
                });
        assertThat(running).isNotDone();
        return running;
    }

    private SqlSession stagingEarly() {
        SqlSession session = n1.sql().open();
        session.run("set capstan.staging_threshold = 100");
        return session;
    }

    private void assertOnlyTheUpdatesCount() {
        assertThat(n1.sql().run("select count(*), sum(n) from big"))
                .isEqualTo(ROWS + "|" + (ROWS + 1000));
    }

    private void awaitNoTransaction() {
        within(1200, () -> capstan.succeeds("txn list --json").doesNotContain("\"rows\""));
    }

    @Step(1)
    void copyAndInsertWriteAllRows() {
        assertThat(
                        n1.sql()
                                .open()
                                .copyIn(
                                        "copy big from stdin",
                                        ROWS,
                                        n -> n + "\t0\trow number " + n))
                .isEqualTo(ROWS);
        assertThat(update("insert into other select * from big")).isEqualTo(ROWS);
    }

    @Step(2)
    void aReaderSeesAllOrNothingOfAnUpdateAndWritersGoOn() {
        SqlSession session = n1.sql().open();
        Load reader =
                repeat(
                        200,
                        _ ->
                                assertThat(
                                                session.run(
                                                        "select count(distinct n % 1000) from big where id in (1, "
                                                                + ROWS
                                                                + ")"))
                                        .isEqualTo("1"));
        var large = beginLarge("update big set n = n + 1");
        assertThat(update("update other set n = 7 where id = 0")).isOne();
        assertThat(n1.sql().number("update big set n = n + 1000 where id = 1 returning n"))
                .isEqualTo(1001);
        assertThat(large.join()).isEqualTo(ROWS);
        letPass(ROWS / 500);
        reader.stop();
        assertOnlyTheUpdatesCount();
    }

    @Step(3)
    void aCrashBeforeTheCommitLeavesNothing() {
        var _ = beginLarge("delete from big");
        crashAndRestart(n1);
        awaitLeaders();
        assertThat(n1.sql().number("select n from big where id = 1 for update")).isEqualTo(1001);
        assertOnlyTheUpdatesCount();
    }

    @Step(4)
    void aCrashJustAfterTheCommitLosesNothing() {
        assertThat(update("delete from other where id > 0")).isEqualTo(ROWS);
        crashAndRestart(n1);
        awaitLeaders();
        assertThat(n1.sql().run("select count(*), sum(n) from other")).isEqualTo("1|7");
        awaitNoTransaction();
    }

    @Step(5)
    void anIdleTransactionKeepsItsWritesAndAFeedHasThemAll() {
        Invocation feed =
                capstan.command(
                        "feed big --database capstan --until now --cursor-file", file("cursor"));
        feed.start().succeeds();
        SqlSession session = stagingEarly();
        session.run("begin", "update big set n = 5 where id <= 1000");
        letPass(12_000);
        assertThat(session.run("commit", "select count(*) from big where id <= 2000 and n = 5"))
                .isEqualTo("1000");
        assertThat(feed.start().output()).hasLineCount(1000);
    }

    @Step(6)
    void aCancelledStatementLeavesNothing() {
        SqlSession session = stagingEarly();
        session.fails(
                        "set statement_timeout = 1000",
                        "update big set n = 6 where id <= 1000 and pg_sleep(0.002) is not null")
                .startsWith("57014");
        assertThat(session.run("select n from big where id = 1 for update")).isEqualTo("5");
    }

    @Step(7)
    void threePhasesAreRefused() {
        SqlSession session = stagingEarly();
        session.fails(
                        "begin",
                        "update big set n = 6 where id <= 1000",
                        "set local capstan.commit = '3pc'",
                        "commit")
                .startsWith("0A000");
        assertThat(session.run("select n from big where id = 1")).isEqualTo("5");
    }

    @Step(8)
    void checksAndActionsOfAForeignKeyGoToTemporaryFiles() {
        n1.sql()
                .run(
                        "create table parents (id int primary key)",
                        "create table children (id int primary key, parent int references parents on delete cascade deferrable) with (shards = 3)");
        withOrphans()
                .fails(
                        "insert into parents select id from children where id < " + CHILDREN,
                        "commit")
                .startsWith("23503");
        SqlSession session = withOrphans();
        assertThat(
                        session.run(
                                "insert into parents select id from children",
                                "commit",
                                "select count(*) from parents"))
                .isEqualTo(Integer.toString(CHILDREN));
        assertThat(
                        session.run(
                                "delete from parents where id > 10",
                                "select count(*) from children"))
                .isEqualTo("10");
        awaitNoTransaction();
        assertNoDefectIsLogged();
    }

    private SqlSession withOrphans() {
        SqlSession session = stagingEarly();
        session.run(
                "set capstan.statement_memory = '256kB'",
                "begin",
                "set constraints all deferred",
                "insert into children select n, n from generate_series(1, " + CHILDREN + ") n");
        return session;
    }
}

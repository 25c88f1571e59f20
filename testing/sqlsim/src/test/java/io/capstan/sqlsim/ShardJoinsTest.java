package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [JoinQueries] on split tables and on PostgreSQL. Its [Seeds] have the name `joins`.
@Tag("slow")
class ShardJoinsTest extends SimulatedSqlCases {
    private static final int QUERIES_PER_SEED = 50;

    private static final String SUM = "select sum(amount * rate) from lines join orders using (id)";

    private int sentJoins;
    private int answeredJoins;
    private int joinsWithPartners;
    private long sentRows;

    /// Each test chooses its version.
    @BeforeEach
    @Override
    void startNodes() {
        startWorld();
    }

    @Override
    void answered(NodeOperation operation, Result result) {
        if (result instanceof TransactionResult.RowsRead found) count(found.rows(), Bytes.EMPTY);
        if (result instanceof TransactionResult.PartRead found) count(found.rows(), found.output());
        if (!(operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Part part
                && PushdownTest.hasJoins(part.program()))) return;
        sentJoins++;
        if (!(result instanceof TransactionResult.PartRead found) || found.output().isEmpty())
            return;
        int joins = found.output().intAt(0) >> 1;
        if (joins > 0) answeredJoins++;
        if (joins > 0 && !part.partners().isEmpty()) joinsWithPartners++;
    }

    private void count(List<Row> rows, Bytes output) {
        sentRows += rows.size() + (output.isEmpty() ? 0 : output.intAt(3 * Integer.BYTES));
    }

    @Test
    void generatedJoinsOfSplitTablesGetTheAnswersOfPostgres() throws Exception {
        assumeTrue(
                PostgresServer.isInstalled() || System.getenv("CI") != null,
                "PostgreSQL is not installed");
        raiseVersion(startProcess(3), Feature.SHARD_JOINS.since());
        SqlConnection session = connect(1);
        run(session, "set capstan.pushdown = always");
        List<String> differences = new ArrayList<>();
        int queries = 0;
        int joinedAtShards = 0;
        int joinedTogether = 0;
        try (var postgres = new PostgresServer()) {
            var reference = new ReferenceSession(postgres);
            for (long seed : Seeds.of("joins", 4)) {
                var generator = new JoinQueries(new Randomness(seed));
                for (String sql : generator.schema()) runOnBoth(sql, session, reference);
                for (String sql : generator.splits()) run(session, sql);
                for (int i = 0; i < QUERIES_PER_SEED; i++, queries++) {
                    boolean inBlock = i % 5 == 0;
                    boolean byKey = i % 2 == 0;
                    // Tables of this size would seldom be merged.
                    run(session, "set enable_hashjoin = " + (!byKey || i % 3 == 0));
                    run(session, "set enable_nestloop = " + !byKey);
                    if (inBlock) {
                        String level = i % 20 < 10 ? "serializable" : "read committed";
                        runOnBoth("begin isolation level " + level, session, reference);
                        runOnBoth(generator.change(), session, reference);
                    }
                    String query = generator.query(byKey);
                    int partnersBefore = joinsWithPartners;
                    int before = answeredJoins;
                    String actual = answer(session, query);
                    String expected = reference.run(query);
                    if (answeredJoins > before) joinedAtShards++;
                    if (joinsWithPartners > partnersBefore) joinedTogether++;
                    if (!actual.equals(expected))
                        differences.add(
                                "seed %d: %s\n%s instead of\n%s\n"
                                        .formatted(seed, query, actual, expected));
                    if (inBlock) runOnBoth("rollback", session, reference);
                }
            }
        }
        System.out.printf(
                "%d of %d queries joined at the shards, %d with a partner%n",
                joinedAtShards, queries, joinedTogether);
        assertThat(differences).isEmpty();
        assertThat(joinedAtShards).isGreaterThan(queries / 3);
        assertThat(joinedTogether).isGreaterThan(queries / 8);
    }

    @Test
    void aJoinOfRowsThatLieTogetherSendsAFifthOfTheRows() {
        SqlConnection session = withOrders(4_000);
        assertThat(answer(session, "explain " + SUM)).contains("join if together");

        long together = rowsSentFor(session, SUM);
        run(session, "alter table orders split at values (4000)");
        long apart = rowsSentFor(session, SUM);

        System.out.println("a join by key: " + together + " rows instead of " + apart);
        assertThat(together).isLessThan(apart / 5);
    }

    @Test
    void aJoinWithASmallTableSendsAFifthOfTheRows() {
        SqlConnection session = withOrders(4_000);
        String query =
                "select sum(amount * weight) from lines left join (values (1, 5), (2, 7)) v (line, weight) using (line)";

        long sent = rowsSentFor(session, query);
        // No shard computes a volatile key.
        long kept =
                rowsSentFor(
                        session,
                        query.replace(
                                "using (line)", "on v.line = lines.line + (0 * random())::int"));

        System.out.println("a join with a small table: " + sent + " rows instead of " + kept);
        assertThat(sent).isLessThan(kept / 5);
    }

    @Test
    void aJoinSeesTheWritesOfItsTransactionToThePartner() {
        SqlConnection session = withOrders(600);
        long before = run(session, SUM).getFirst();

        run(session, "begin", "update orders set rate = rate + 1 where id = 600");

        assertThat(run(session, SUM)).containsExactly(before + 3 * 600);
    }

    @Test
    void aSerializableJoinConflictsWithAChangeOfThePartner() {
        SqlConnection session = withOrders(600);
        run(session, "begin isolation level serializable", SUM);
        run(connect(2), "update orders set rate = 0 where id = 590");

        assertThatThrownBy(() -> run(session, "insert into lines values (0, 0, 0)", "commit"))
                .hasMessageContaining("changed after the transaction read it");
    }

    /// Each transfer commits in two shards.
    @Test
    void aJoinSeesAllOrNothingOfATransactionThatWritesThePartner() {
        SqlConnection reader = withOrders(300);
        SqlConnection writer = connect(2);
        run(
                writer,
                "create table reserve (id int primary key, rest bigint)",
                "insert into reserve values (1, 0)",
                "alter table reserve split at values (0)");
        String total = "select (" + SUM + ") + rest from reserve";
        List<Long> expected = run(reader, "set capstan.pushdown = always", total);
        boolean[] goesOn = {true};
        writer.process()
                .startThread(
                        0.2,
                        () -> {
                            while (goesOn[0])
                                writer.execute(
                                        "with r as (update reserve set rest = rest - 900) update orders set rate = rate + 1 where id = 300");
                        },
                        () -> {});

        for (int i = 0; i < 60; i++) assertThat(run(reader, total)).isEqualTo(expected);

        goesOn[0] = false;
        assertThat(run(reader, "select rest from reserve").getFirst()).isNegative();
        assertThat(joinsWithPartners).isPositive();
    }

    private SqlConnection withOrders(int count) {
        raiseVersion(startProcess(3), Feature.SHARD_JOINS.since());
        SqlConnection session = connect(1);
        run(
                session,
                "create table orders (id int primary key, rate int)",
                "create table lines (id int, line int, amount int, primary key (id, line))",
                "insert into orders select i, i % 7 from generate_series(1, " + count + ") i",
                "insert into lines select id, line, id from orders, generate_series(1, 3) line",
                "analyze orders, lines");
        return session;
    }

    /// It also checks the answer.
    private long rowsSentFor(SqlConnection session, String query) {
        List<Long> expected = run(session, "set capstan.pushdown = off", query);
        sentRows = 0;
        assertThat(run(session, "reset capstan.pushdown", query)).isEqualTo(expected);
        pass(1);
        return sentRows;
    }

    @Test
    void anEarlierClusterVersionGetsNoJoins() {
        raiseVersion(startProcess(3), Feature.SHARD_JOINS.since() - 1);
        SqlConnection session = connect(1);
        run(session, "create table t as select generate_series(1, 600) as n");
        String query = "select count(k) from t left join (values (0), (1)) v (k) on k = n % 3";
        assertThat(run(session, query)).containsExactly(400L);
        assertThat(answer(session, "explain " + query)).doesNotContain("join if small");
        assertThat(sentJoins).isZero();

        raiseVersion(session.process(), Feature.SHARD_JOINS.since());
        run(session, query);
        pass(2);
        assertThat(run(session, query)).containsExactly(400L);
        assertThat(answeredJoins).isPositive();
    }

    @Test
    void anEarlierClusterVersionCountsNoIndex() {
        raiseVersion(startProcess(3), Feature.INDEX_COUNTS.since() - 1);
        SqlConnection session = connect(1);
        run(
                session,
                "create table t as select generate_series(1, 600) as n",
                "create index on t (n)",
                "set enable_seqscan = off");
        assertThat(answer(session, "explain select count(*) from t")).contains("Seq Scan");
    }

    private void runOnBoth(String sql, SqlConnection session, ReferenceSession reference) {
        run(session, sql);
        assertThat(reference.run(sql)).as(sql).doesNotMatch("[0-9A-Z]{5}");
    }

    private String answer(SqlConnection session, String query) {
        return on(session.process(), () -> session.execute(query).toString());
    }
}

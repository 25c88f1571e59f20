package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.core.format.Feature;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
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

    private int sentJoins;
    private int answeredJoins;

    /// Each test chooses its version.
    @BeforeEach
    @Override
    void startNodes() {
        startWorld();
    }

    @Override
    void answered(NodeOperation operation, Result result) {
        if (!(operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Part part
                && PushdownTest.hasJoins(part.program()))) return;
        sentJoins++;
        if (result instanceof TransactionResult.PartRead found && !found.output().isEmpty())
            answeredJoins++;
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
        try (var postgres = new PostgresServer()) {
            var reference = new ReferenceSession(postgres);
            for (long seed : Seeds.of("joins", 4)) {
                var generator = new JoinQueries(new Randomness(seed));
                for (String sql : generator.schema()) runOnBoth(sql, session, reference);
                for (String sql : generator.splits()) run(session, sql);
                for (int i = 0; i < QUERIES_PER_SEED; i++, queries++) {
                    boolean inBlock = i % 5 == 0;
                    if (inBlock) {
                        runOnBoth("begin isolation level serializable", session, reference);
                        runOnBoth(generator.change(), session, reference);
                    }
                    String query = generator.query();
                    int before = answeredJoins;
                    String actual = answer(session, query);
                    String expected = reference.run(query);
                    if (answeredJoins > before) joinedAtShards++;
                    if (!actual.equals(expected))
                        differences.add(
                                "seed %d: %s\n%s instead of\n%s\n"
                                        .formatted(seed, query, actual, expected));
                    if (inBlock) runOnBoth("rollback", session, reference);
                }
            }
        }
        System.out.println(joinedAtShards + " of " + queries + " queries joined at the shards");
        assertThat(differences).isEmpty();
        assertThat(joinedAtShards).isGreaterThan(queries / 3);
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

    private void runOnBoth(String sql, SqlConnection session, ReferenceSession reference) {
        run(session, sql);
        assertThat(reference.run(sql)).as(sql).doesNotMatch("[0-9A-Z]{5}");
    }

    private String answer(SqlConnection session, String query) {
        return on(session.process(), () -> session.execute(query).toString());
    }
}

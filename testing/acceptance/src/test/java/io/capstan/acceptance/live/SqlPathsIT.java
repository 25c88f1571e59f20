package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;

/// Grants and rate limits hold for SQL statements on the event loop as for those in the pool. The
/// node has one thread for statements; while that sleeps, only the loop can answer.
final class SqlPathsIT extends LiveFixture {
    private static final int LIMIT = 10;
    private static final int SECONDS = 3;
    private static final String ON_THE_LOOP = "select n from t where id = 1";
    private static final String IN_THE_POOL = "select count(*) from t";
    private static final String SLEEPER = " from pg_stat_activity where wait_event = 'PgSleep'";

    private SqlLogin root;

    @BeforeAll
    void limitOneOfTwoUsers() {
        cluster.setVariable("CAPSTAN_SQL_MAX_THREADS", "1");
        cluster.useCertificates();
        found(1);
        root = n1.sql();
        root.run("create table t (id int primary key, n int); insert into t values (1, 0)");
        for (String user : List.of("ann", "bob")) {
            createUserWithPassword(user);
            root.run("grant all on t to " + user);
        }
        root.run(ON_THE_LOOP);
        n1.succeeds("limit set --for-user ann", LIMIT);
    }

    private long rate(String user, Consumer<SqlSession> statement) {
        try (SqlSession session = root.as(user).open()) {
            Load load = repeat(1, _ -> statement.accept(session));
            long millis =
                    millisOf(() -> {
                        letPass(SECONDS * 1000);
                        load.stop();
                    });
            return load.completed() * 1000L / millis;
        }
    }

    /// A second's worth of requests may come at once.
    private void assertOnlyAnnIsLimited(Consumer<SqlSession> statement) {
        assertThat(rate("ann", statement)).isLessThanOrEqualTo(LIMIT * 3 / 2);
        assertThat(rate("bob", statement)).isGreaterThan(LIMIT * 2);
    }

    private void whileThePoolIsFull(Runnable work) {
        var sleeper = inBackground(() -> root.fails("select pg_sleep(600)"));
        within(30, () -> assertThat(root.run("select pid" + SLEEPER)).isNotEmpty());
        root.as("bob").with("options", "-c statement_timeout=300").fails(IN_THE_POOL);
        work.run();
        root.run("select pg_cancel_backend(pid)" + SLEEPER);
        sleeper.join();
    }

    private Load repeatAsBob(String statement) {
        root.run("grant all on t to bob");
        SqlSession session = root.as("bob").open();
        Load load = repeat(20, _ -> session.prepared(statement));
        load.awaitMore(10);
        return load;
    }

    private void assertARevokeEnds(Load load) {
        root.run("revoke all on t from bob");
        assertThat(load.awaitFailure()).hasMessageContaining("permission denied");
    }

    @Step(1)
    void aLimitHoldsInThePool() {
        assertOnlyAnnIsLimited(session -> session.prepared(IN_THE_POOL));
    }

    @Step(2)
    void aLimitHoldsOnTheLoop() {
        whileThePoolIsFull(() -> {
            assertOnlyAnnIsLimited(session -> session.run(ON_THE_LOOP));
            assertOnlyAnnIsLimited(session -> session.prepared(ON_THE_LOOP));
        });
    }

    @Step(3)
    void aRevokeEndsAPreparedStatementInThePool() {
        assertARevokeEnds(repeatAsBob(IN_THE_POOL));
    }

    @Step(4)
    void aRevokeEndsAPreparedStatementOnTheLoop() {
        for (String statement : List.of(ON_THE_LOOP, "update t set n = n + 1 where id = 1")) {
            Load load = repeatAsBob(statement);
            whileThePoolIsFull(() -> load.awaitMore(20));
            assertARevokeEnds(load);
        }
    }
}

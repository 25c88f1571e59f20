package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Row-level security holds on every path to the rows, and a function without end does not harm the
/// node.
final class SqlGuardsIT extends LiveFixture {
    private SqlLogin owner;
    private SqlLogin clerk;

    @BeforeAll
    void createAGuardedTable() {
        found(1);
        owner = n1.sql();
        clerk = owner.as("clerk");
        owner.run(
                "CREATE ROLE clerk LOGIN",
                "GRANT CREATE ON SCHEMA public TO clerk",
                "CREATE TABLE mail (id int PRIMARY KEY, reader text, size int)",
                "INSERT INTO mail SELECT n, CASE WHEN n % 1000 = 0 THEN 'clerk' ELSE 'other' END, (n % 1000 = 0)::int FROM generate_series(1, 3000) n",
                "ALTER TABLE mail SPLIT AT VALUES (1500)",
                "ALTER TABLE mail ENABLE ROW LEVEL SECURITY",
                "CREATE POLICY own ON mail USING (reader = current_user)",
                "CREATE VIEW as_caller WITH (security_invoker) AS TABLE mail",
                "GRANT ALL ON mail, as_caller TO clerk");
    }

    @AfterEach
    void theNodeKeepsWorking() {
        assertThat(owner.number("SELECT count(*) FROM mail")).isEqualTo(3000);
        assertNoDefectIsLogged();
    }

    @Test
    void thePolicyHoldsThroughViews() {
        assertThat(clerk.run("SELECT id FROM as_caller ORDER BY 1")).isEqualTo("1000\n2000\n3000");
        assertThat(clerk.number("CREATE VIEW mine AS TABLE mail; SELECT count(*) FROM mine"))
                .isEqualTo(3);
        assertThat(owner.number("SELECT count(*) FROM mine"))
                .as("the view is the clerk's")
                .isZero();
        clerk.fails("INSERT INTO as_caller VALUES (0, 'other', 0)").startsWith("42501");
    }

    @Test
    void thePolicyHoldsForCopy() {
        SqlSession session = clerk.open();
        assertThat(session.copyOut("COPY mail (id) TO STDOUT"))
                .containsExactly("1000", "2000", "3000");
        assertThat(session.copyOut("COPY (SELECT count(*) FROM mail) TO STDOUT"))
                .containsExactly("3");
        assertThatThrownBy(() -> session.copyIn("COPY mail FROM STDIN", 1, _ -> "0\tother\t0"))
                .hasMessageStartingWith("0A000");
    }

    @Test
    void thePolicyHoldsInFunctions() {
        owner.run(
                "CREATE FUNCTION counted() RETURNS bigint LANGUAGE plpgsql AS 'DECLARE n bigint; BEGIN EXECUTE ''SELECT count(*) FROM mail'' INTO n; RETURN n; END'",
                "CREATE FUNCTION all_mail() RETURNS SETOF mail BEGIN ATOMIC TABLE mail; END");
        assertThat(clerk.run("SELECT counted(), count(*) FROM all_mail()")).isEqualTo("3|3");
    }

    @Test
    void thePolicyCannotBeSwitchedOff() {
        clerk.fails("SET row_security = off; TABLE mail").startsWith("42501");
    }

    @Test
    void thePolicyHoldsAtTheShards() {
        SqlSession session = clerk.open();
        session.run("SET capstan.pushdown = always");
        assertThat(session.run("EXPLAIN ANALYZE SELECT count(*) FROM mail")).contains("At Shards");
        assertThat(session.run("SELECT count(*), min(id) FROM mail")).isEqualTo("3|1000");
        assertThat(session.run("SELECT DISTINCT reader FROM mail")).isEqualTo("clerk");
        assertThat(session.run("SELECT id FROM mail ORDER BY size, id LIMIT 1")).isEqualTo("1000");
        // A hidden row would divide by zero.
        assertThat(session.run("SELECT count(*) FROM mail WHERE 1 / size = 1")).isEqualTo("3");
    }

    @Test
    void endlessRecursionFails() {
        for (String body :
                List.of(
                        "plpgsql AS 'BEGIN RETURN deep(n + 1); END'",
                        "sql AS 'SELECT deep(n + 1) FROM mail LIMIT 1'"))
            owner.fails(
                            "CREATE FUNCTION deep(n int) RETURNS int LANGUAGE "
                                    + body
                                    + "; SELECT deep(0)")
                    .startsWith("54001");
        owner.fails(
                        """
                        CREATE TABLE echo (n int);
                        CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql
                            AS 'BEGIN INSERT INTO echo VALUES (1); RETURN NULL; END';
                        CREATE TRIGGER again AFTER INSERT ON echo FOR EACH ROW EXECUTE FUNCTION again();
                        INSERT INTO echo VALUES (1)
                        """)
                .startsWith("54001");
    }

    @Test
    void aLoopCannotCatchItsTimeoutForEver() {
        owner.with("options", "-c statement_timeout=500")
                .fails(
                        "DO 'BEGIN LOOP BEGIN LOOP END LOOP; EXCEPTION WHEN query_canceled THEN NULL; END; END LOOP; END'")
                .startsWith("57014");
    }

    @Test
    void anEndlessLoopIsCancelled() {
        var loop = inBackground(() -> owner.fails("DO 'BEGIN LOOP END LOOP; END'"));
        within(
                10,
                () ->
                        assertThat(
                                        owner.run(
                                                "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'DO %'"))
                                .isEqualTo("t"));
        loop.join().startsWith("57014");
    }
}

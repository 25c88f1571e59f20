package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tables with neither transactions nor cells after BEGIN.
class QuorumBlocksTest extends SimulatedSqlCases {
    private static final String ADD = "update cart set n = n + 1 where id = 1";
    private static final String READ = "select n from cart where id = 1";

    private SqlConnection app;
    private SqlConnection other;

    @BeforeEach
    void connect() {
        app = connect(1);
        other = connect(2);
    }

    private void create(String options) {
        run(
                app,
                "create table cart (id int primary key, n int) with (conflict = lww, shards = 3, "
                        + (options.contains("conditional") ? options : options + ", ttl = '1h'")
                        + ")",
                "create table orders (id int)",
                "insert into cart values (1, 0)");
        pass(1);
    }

    private void assertFails(String state, String... statements) {
        assertThatThrownBy(() -> run(app, statements))
                .as(String.join("; ", statements))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo(state));
        run(app, "rollback");
    }

    @Test
    void aWriteWaitsForTheCommitAndFollowsSavepoints() {
        create("replication = quorum");
        assertThat(
                        run(
                                app,
                                "begin",
                                ADD,
                                "rollback",
                                "begin",
                                ADD,
                                ADD,
                                "savepoint s",
                                ADD,
                                "rollback to s",
                                READ))
                .containsExactly(2L);
        assertThat(run(other, READ)).containsExactly(0L);
        run(app, "commit");
        assertThat(run(other, READ)).containsExactly(2L);
    }

    @Test
    void eachStatementOfARoutineSeesTheWritesBeforeIt() {
        create("replication = quorum");
        String twice = "do $$begin " + ADD + "; " + ADD + "; end$$";
        String undone =
                "do $$begin begin "
                        + ADD
                        + "; "
                        + ADD
                        + "; raise 'no'; exception when others then end; "
                        + ADD
                        + "; end$$";
        assertThat(run(app, twice, "begin", twice, undone, "commit", READ)).containsExactly(5L);
    }

    @Test
    @Tag("slow")
    void aScanOfManyPagesHasTheBlocksRowOnce() {
        create("replication = quorum");
        for (int id = 2; id <= 300; id++) run(app, "insert into cart values (" + id + ", 0)");
        String summary = "select count(*) * 10 + sum(n) from cart";
        for (int id = 1; id <= 300; id += 7)
            assertThat(
                            run(
                                    app,
                                    "rollback",
                                    "begin",
                                    "update cart set n = 1 where id = " + id,
                                    summary))
                    .containsExactly(3001L);
        assertThat(run(app, "rollback", "begin", "insert into cart values (0, 1)", summary))
                .containsExactly(3011L);
        assertThat(run(app, "rollback", "begin", "delete from cart where id = 9", summary))
                .containsExactly(2990L);
    }

    @Test
    void nothingElseCommitsWithTheRow() {
        create("replication = quorum");
        for (String more :
                List.of(
                        "insert into cart values (2, 0)",
                        "insert into orders values (1)",
                        "create table more ()",
                        "notify carts",
                        "create role clerk",
                        "table cart for update")) {
            assertFails("0A000", "begin", ADD, more, "commit");
            assertFails("0A000", "begin", more, ADD, "commit");
        }
        assertFails("0A000", "begin isolation level repeatable read", ADD);
        assertThat(run(other, "select n from cart union all table orders")).containsExactly(0L);
    }

    @Test
    void theCommitNoticesAChangedRowOrTable() {
        create("replication = quorum, conditional = on");
        for (String change : List.of(ADD, "truncate cart")) {
            run(app, "begin", ADD);
            run(other, change);
            pass(1);
            assertFails("40001", "commit");
        }
    }

    @Test
    void aBlockCommitsOnANodeThatIsAlone() {
        create("replication = multi_primary");
        world.node(2).switchOff();
        world.node(3).switchOff();
        pass(5);
        assertThat(run(app, "begin", READ, ADD, "commit", READ)).containsExactly(1L);
    }
}

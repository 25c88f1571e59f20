package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;

/// A session on node 1, which tests cut off, and one on node 2.
abstract class AvailableCases extends SimulatedSqlCases {
    SqlConnection here;
    SqlConnection there;

    @BeforeEach
    void connect() {
        here = connect(1);
        there = connect(2);
    }

    /// Creates the multi-primary table `t`, and lets both sessions get to know it.
    void create(String columns, String options, String... more) {
        run(
                here,
                "begin",
                "create table t (id int primary key, "
                        + columns
                        + ") with (replication = multi_primary, shards = 3"
                        + options
                        + ")");
        for (String sql : more) run(here, sql);
        run(here, "commit");
        pass(1);
        for (SqlConnection each : List.of(here, there)) run(each, "select count(*) from t");
    }

    /// The first value of each row.
    List<String> column(String query) {
        return on(here.process(), () -> here.execute(query)).rows().stream()
                .map(List::getFirst)
                .toList();
    }

    /// The rows, as in `1|a 2|b`.
    String rows(SqlConnection connection, String query) {
        return on(connection.process(), () -> connection.execute(query)).rows().stream()
                .map(row -> String.join("|", row))
                .collect(Collectors.joining(" "));
    }

    void assertEverywhere(String query, String expected) {
        for (SqlConnection each : List.of(here, there))
            assertThat(rows(each, query)).as(query).isEqualTo(expected);
    }

    void assertFails(String state, String... statements) {
        assertFails(here, state, statements);
    }

    void assertFails(SqlConnection connection, String state, String... statements) {
        assertThatThrownBy(() -> run(connection, statements))
                .as(String.join("; ", statements))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error ->
                                assertThat(error.state().code())
                                        .as(error.getMessage())
                                        .isEqualTo(state));
        run(connection, "rollback");
    }

    void runCleaner() {
        var _ =
                on(
                        there.process(),
                        () -> {
                            there.process().removeUnusedStorage(new Database.LockTimeout(1_000));
                            return true;
                        });
        pass(1);
    }

    void cut() {
        cutNow();
        pass(3);
    }

    void cutNow() {
        for (int other = 2; other <= 3; other++) {
            world.network().cut(1, other, FaultKind.PARTITION);
            world.network().cut(other, 1, FaultKind.PARTITION);
        }
    }

    void heal() {
        world.network().heal();
        pass(6);
    }

    /// Runs statements on the two sides of a partition, and heals it.
    void apart(String first, String later) {
        cut();
        run(here, first.split("; "));
        pass(1);
        run(there, later.split("; "));
        heal();
    }
}

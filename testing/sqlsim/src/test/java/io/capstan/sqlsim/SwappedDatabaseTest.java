package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction stays open while another database takes the name of its own.
class SwappedDatabaseTest extends SimulatedSqlCases {
    @ParameterizedTest
    @ValueSource(strings = {"SELECT setval('t_id_seq', 1)", "SELECT nextval('t_id_seq')"})
    void itCannotUseTheSequencesOfTheOther(String statement) {
        SqlConnection operator = connect(1);
        run(operator, "CREATE DATABASE shop", "CREATE DATABASE spare");
        SqlConnection open = beside(operator, "shop");
        for (SqlConnection each : List.of(open, beside(operator, "spare")))
            run(
                    each,
                    "CREATE TABLE t (id serial PRIMARY KEY)",
                    "INSERT INTO t VALUES (DEFAULT), (DEFAULT)");
        run(open, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT 1 FROM pg_class LIMIT 1");
        run(
                operator,
                "ALTER DATABASE shop RENAME TO former",
                "ALTER DATABASE spare RENAME TO shop");

        assertThatThrownBy(() -> run(open, statement))
                .hasMessageContaining("was replaced by another");
        assertThat(run(beside(operator, "shop"), "SELECT nextval('t_id_seq')").getFirst())
                .isGreaterThan(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "WITH (replication = quorum, shards = 1)"})
    void anIdleSessionEndsInsteadOfUsingTheOther(String policy) {
        SqlConnection operator = connect(1);
        run(operator, "CREATE DATABASE shop", "CREATE DATABASE spare");
        List<SqlConnection> idle = List.of(beside(operator, "shop"), beside(connect(2), "shop"));
        for (String name : List.of("shop", "spare"))
            run(beside(operator, name), "CREATE TABLE t (id int PRIMARY KEY) " + policy);
        pass(3);
        for (SqlConnection each : idle)
            run(each.offeringOnLoop(), "CREATE TEMP TABLE own ()", "SELECT id FROM t WHERE id = 1");

        run(
                operator,
                "ALTER DATABASE shop RENAME TO former",
                "ALTER DATABASE spare RENAME TO shop");
        pass(3);

        for (SqlConnection each : idle) {
            for (String sql : List.of("SELECT id FROM t WHERE id = 1", "INSERT INTO t VALUES (1)"))
                assertThatThrownBy(() -> run(each, sql))
                        .hasMessageContaining("terminating connection");
            on(
                    each.process(),
                    () -> {
                        each.close();
                        return true;
                    });
            assertThat(run(beside(each, "shop"), "TABLE t")).isEmpty();
        }
    }

    private SqlConnection beside(SqlConnection other, String database) {
        return on(
                other.process(),
                () -> new SqlConnection(other.process(), database, 1, false, _ -> {}));
    }
}

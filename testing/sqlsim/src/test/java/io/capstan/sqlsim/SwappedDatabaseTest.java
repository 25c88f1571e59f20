package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction stays open while another database takes the name of its own.
@Tag("slow")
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

    private SqlConnection beside(SqlConnection other, String database) {
        return on(
                other.process(),
                () -> new SqlConnection(other.process(), database, 1, false, _ -> {}));
    }
}

package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.Test;

class LargeAvailableRowTest extends SimulatedSqlCases {
    @Test
    void aRowThatNoBatchHoldsCanStillBeWrittenAlone() {
        SqlConnection sql = connect(1);
        run(
                sql,
                "create table t (id int primary key, v text) with (replication = 'quorum', shards = 2)",
                "insert into t values (1, repeat('x', 1048000))");
        assertThatThrownBy(
                        () -> run(sql, "insert into t values (2, 'x'), (3, repeat('x', 1048000))"))
                .hasMessageContaining("the only write");
        assertThat(run(sql, "select length(v) from t")).containsExactly(1_048_000L);
    }
}

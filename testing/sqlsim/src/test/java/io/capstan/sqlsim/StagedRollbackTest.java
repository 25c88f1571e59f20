package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.Test;

class StagedRollbackTest extends SimulatedSqlCases {
    @Test
    void rowsThatWereStagedAndRolledBackFailNoLaterTransaction() {
        SqlConnection app = connect(1);
        run(
                app,
                "create table t (id int primary key)",
                "create table sums (n bigint)",
                "set capstan.staging_threshold = 3");
        assertThat(
                        run(
                                app,
                                "begin",
                                "insert into t select generate_series(1, 20)",
                                "rollback",
                                "begin isolation level serializable",
                                "insert into sums select count(*) from t",
                                "commit",
                                "table sums"))
                .containsExactly(0L);
    }
}

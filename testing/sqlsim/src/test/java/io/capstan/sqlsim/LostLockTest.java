package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Locks end with their lease, so another transaction can change a row that a session has locked.
class LostLockTest extends SimulatedSqlCases {
    @ParameterizedTest
    @ValueSource(strings = {"unique (n)", "exclude (n with =)"})
    void aDuplicateThatOnlyALostLockCausesIsAConflict(String constraint) {
        SqlConnection app = connect(1);
        SqlConnection other = connect(2);
        run(
                app,
                "create table t (id int primary key, n int, "
                        + constraint
                        + " deferrable initially deferred)",
                "insert into t values (1, 0)",
                "begin",
                "update t set n = 5 where id = 1");
        loseLocks(app);
        run(other, "update t set id = 2, n = 5 where id = 1");
        assertThatThrownBy(() -> run(app, "commit"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo("40001"));
        assertThat(run(app, "select id from t")).containsExactly(2L);
    }

    @Test
    void ofTwoHoldersOfALockOnAnAbsentKeyOnlyOneCommits() {
        SqlConnection first = connect(1);
        SqlProcess second = startProcess(2);
        Transaction lost =
                on(
                        first.process(),
                        () -> {
                            first.process().client().createTable("kv", Map.of("shards", "1"));
                            return lockAbsentKey(first.process());
                        });
        loseLocks(first);

        on(second, () -> lockAbsentKey(second).commit());

        assertThatThrownBy(() -> on(first.process(), lost::commit))
                .hasMessageContaining("lock on the absent key");
    }

    private static Transaction lockAbsentKey(SqlProcess process) {
        Transaction open = process.client().begin();
        assertThat(open.getForUpdate(process.client().table("kv"), Bytes.utf8("absent"))).isEmpty();
        return open;
    }
}

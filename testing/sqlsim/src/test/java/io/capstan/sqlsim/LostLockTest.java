package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.NodeOperation;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Locks end with their lease, so another transaction can change a row that a session has locked.
class LostLockTest extends SimulatedSqlCases {
    private Runnable afterRequest = () -> {};

    @Override
    void sentBySql(NodeOperation operation) {
        afterRequest.run();
    }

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

    @Test
    void theFirstUseOfASequenceMayStopAfterAnyRequestWhileItIsAltered() {
        SqlConnection app = connect(1);
        SqlConnection other = connect(2);
        for (int requests = 1; requests <= 8; requests++) {
            String name = "s" + requests;
            String draw = "select nextval('" + name + "')";
            run(app, "create sequence " + name, "table " + name);
            var left = new AtomicInteger(requests);
            afterRequest =
                    () -> {
                        if (left.decrementAndGet() == 0) app.process().pause(5 * SECOND_NANOS);
                    };
            List<Long> values = new ArrayList<>();
            app.process()
                    .startThread(0, () -> values.addAll(app.execute(draw).numbers()), () -> {});
            pass(3);
            afterRequest = () -> {};
            values.addAll(run(other, "alter sequence " + name + " cache 1", draw));
            pass(5);
            assertThat(values).as("after %d requests", requests).hasSize(2).doesNotHaveDuplicates();
        }
    }

    private static Transaction lockAbsentKey(SqlProcess process) {
        Transaction open = process.client().begin();
        assertThat(open.getForUpdate(process.client().table("kv"), Bytes.utf8("absent"))).isEmpty();
        return open;
    }
}

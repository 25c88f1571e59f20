package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Built-in functions that read stored data, in the plain expressions of a VOLATILE routine.
class ExpressionSnapshotsTest extends SimulatedSqlCases {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "length(lo_get(7))",
                "length(lo_get(7, 0, 9))",
                "length(loread(lo_open(7, 262144), 9))",
                "length(loread(writable, 9))",
                "lo_lseek(writable, 0, 2)",
                "numnode(ts_rewrite('a', 'select target, substitute from rules'))"
            })
    void anExpressionSeesTheCommitForWhoseLockItsRoutineHasWaited(String expression) {
        SqlConnection app = connect(1);
        SqlConnection other = connect(2);
        run(
                app,
                "create table rules (id int primary key, target tsquery, substitute tsquery)",
                "insert into rules values (1, 'a', 'b')",
                "select lo_from_bytea(7, 'b')",
                """
                create function size() returns int language plpgsql as
                $$declare writable int = lo_open(7, 131072);
                begin perform from rules for update; return EXPRESSION; end$$\
                """
                        .replace("EXPRESSION", expression));
        run(
                other,
                "begin",
                "update rules set substitute = 'b|c'",
                "select 1 from lo_put(7, 0, 'b|c')");
        other.process()
                .startThread(
                        0,
                        () -> {
                            other.process().sleep(500);
                            other.execute("commit");
                        },
                        () -> {});

        assertThat(run(app, "select size()")).containsExactly(3L);
    }
}

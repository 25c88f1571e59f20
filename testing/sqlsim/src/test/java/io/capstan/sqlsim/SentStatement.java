package io.capstan.sqlsim;

import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement that a simulated session runs while the test goes on.
final class SentStatement {
    private @Nullable String answer;

    SentStatement(SqlConnection connection, String sql) {
        this(connection.process(), () -> connection.execute(sql).toString());
    }

    SentStatement(SqlProcess process, Supplier<String> work) {
        process.startThread(
                0,
                () -> {
                    try {
                        answer = work.get();
                    } catch (SqlException error) {
                        answer = error.state().code();
                    } catch (RuntimeException defect) {
                        answer = defect.toString();
                    }
                },
                () -> {});
    }

    boolean isAnswered() {
        return answer != null;
    }

    /// The rows, or else their number, or the SQLSTATE, or `waits`.
    String answer() {
        return Objects.requireNonNullElse(answer, "waits");
    }
}

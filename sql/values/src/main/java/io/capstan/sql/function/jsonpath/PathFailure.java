package io.capstan.sql.function.jsonpath;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.function.Supplier;

/// An error that the data causes. A predicate turns it into *unknown*, and the argument `silent`
/// hides it.
final class PathFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final SqlState state;

    PathFailure(SqlState state, String message) {
        super(message, null, false, false);
        this.state = state;
    }

    /// Turns the data exceptions of a computation into failures.
    static <T> T catching(Supplier<T> computation) {
        try {
            return computation.get();
        } catch (SqlException error) {
            if (!error.state().code().startsWith("22")) throw error;
            throw new PathFailure(error.state(), error.getMessage());
        }
    }

    SqlException asError() {
        return new SqlException(state, String.valueOf(getMessage()));
    }
}

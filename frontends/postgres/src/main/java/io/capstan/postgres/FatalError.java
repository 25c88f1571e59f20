package io.capstan.postgres;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Ends the connection, after the client has been sent the error.
final class FatalError extends RuntimeException {
    private final SqlException error;

    FatalError(SqlException error) {
        super(error.getMessage(), error, false, false);
        this.error = error;
    }

    FatalError(SqlState state, String message) {
        this(new SqlException(state, message));
    }

    SqlException error() {
        return error;
    }
}

package io.capstan.transfer.postgres;

import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Why a migration cannot go on, in words for people.
public final class MigrationFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// Lost connections, restarts, conflicts, overload, a slot that is still in use, and the end of
    /// the pause of a switch.
    private static final Pattern TRANSIENT =
            Pattern.compile("080..|57P0[123]|40001|40P01|53[034]00|55006|25P03");

    private final String sqlState;

    MigrationFailure(String message) {
        super(message);
        sqlState = "";
    }

    private MigrationFailure(String message, String sqlState, Exception cause) {
        super(message, cause);
        this.sqlState = sqlState;
    }

    /// Leaves out the error's detail and context, which can hold whole rows.
    static MigrationFailure of(String server, SQLException error) {
        ServerErrorMessage report =
                error instanceof PSQLException known ? known.getServerErrorMessage() : null;
        String state = Objects.requireNonNullElse(error.getSQLState(), "");
        String text = report == null ? error.getMessage() : report.getMessage();
        return new MigrationFailure(server + ": " + text + " (" + state + ")", state, error);
    }

    static MigrationFailure interrupted() {
        Thread.currentThread().interrupt();
        return new MigrationFailure("interrupted");
    }

    MigrationFailure about(String object) {
        return new MigrationFailure(object + ": " + getMessage(), sqlState, this);
    }

    MigrationFailure advising(String remedy) {
        return new MigrationFailure(getMessage() + "; " + remedy, sqlState, this);
    }

    boolean hasState(String state) {
        return sqlState.equals(state);
    }

    boolean isFromServer() {
        return !sqlState.isEmpty();
    }

    boolean isTransient() {
        return TRANSIENT.matcher(sqlState).matches();
    }
}

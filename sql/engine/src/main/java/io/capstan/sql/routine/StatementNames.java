package io.capstan.sql.routine;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.Locale;

/// The names by which errors call the statements that a function must not contain.
public final class StatementNames {
    private StatementNames() {}

    public static boolean endsOrBeginsTransaction(TransactionControl control) {
        return !of(control).equals("SET");
    }

    /// A `readOnly` function is one that is STABLE or IMMUTABLE.
    public static void requireAllowed(Statement statement, boolean readOnly) {
        if (statement instanceof Command.Vacuum
                || statement instanceof Ddl.CreateDatabase
                || (statement instanceof Ddl.Drop drop && drop.kind() == Ddl.ObjectKind.DATABASE)
                || (statement instanceof Command.Discard discard
                        && discard.target() == Command.DiscardTarget.ALL))
            throw SqlErrors.of(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "%s cannot be executed from a function",
                    of(statement));
        if (statement instanceof Command.CopyFrom
                || statement instanceof Command.CopyTo
                || statement instanceof Command.CopyTableTo)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot COPY to/from client in an SQL function");
        if (readOnly && !onlyReads(statement))
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "%s is not allowed in a non-volatile function",
                    of(statement));
    }

    private static boolean onlyReads(Statement statement) {
        return switch (statement) {
            case Query query ->
                    query.locking().isEmpty()
                            && (query.with() == null
                                    || query.with().tables().stream()
                                            .allMatch(table -> onlyReads(table.statement())));
            case Command.DeclareCursor declare -> onlyReads(declare.query());
            default ->
                    statement instanceof Command.Fetch
                            || statement instanceof Command.CloseCursor
                            || statement instanceof Command.Unsupported;
        };
    }

    /// The name of the syntax's type gives the words: `CreateTable` is CREATE TABLE.
    public static String of(Statement statement) {
        return switch (statement) {
            case TransactionControl control -> of(control);
            case Query query ->
                    query.locking().isEmpty()
                            ? "SELECT"
                            : "SELECT FOR "
                                    + query.locking()
                                            .getFirst()
                                            .strength()
                                            .name()
                                            .replace('_', ' ');
            case Command.DeclareCursor declare -> of(declare.query());
            case Command.Discard discard -> "DISCARD " + discard.target();
            case Ddl.Drop drop -> "DROP " + drop.kind();
            case Ddl.Open open -> open.command();
            default ->
                    statement
                            .getClass()
                            .getSimpleName()
                            .replaceAll("(?<=.)(?=[A-Z])", " ")
                            .toUpperCase(Locale.ROOT);
        };
    }

    public static String of(TransactionControl control) {
        return switch (control) {
            case TransactionControl.Begin _ -> "BEGIN";
            case TransactionControl.Commit _ -> "COMMIT";
            case TransactionControl.Rollback _, TransactionControl.RollbackTo _ -> "ROLLBACK";
            case TransactionControl.Savepoint _ -> "SAVEPOINT";
            case TransactionControl.Release _ -> "RELEASE";
            default -> "SET";
        };
    }
}

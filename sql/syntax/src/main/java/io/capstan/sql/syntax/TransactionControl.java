package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that begins, configures or ends a transaction or a savepoint.
public sealed interface TransactionControl extends Statement {
    /// BEGIN or START TRANSACTION, which differ only in their command tag.
    record Begin(Modes modes, boolean startTransaction) implements TransactionControl {}

    /// COMMIT or END.
    record Commit(boolean chain) implements TransactionControl {}

    /// ROLLBACK or ABORT.
    record Rollback(boolean chain) implements TransactionControl {}

    /// SAVEPOINT.
    record Savepoint(String name) implements TransactionControl {}

    /// RELEASE SAVEPOINT.
    record Release(String name) implements TransactionControl {}

    /// ROLLBACK TO SAVEPOINT.
    record RollbackTo(String name) implements TransactionControl {}

    /// SET TRANSACTION.
    record SetTransaction(Modes modes) implements TransactionControl {}

    /// SET TRANSACTION SNAPSHOT.
    record SetSnapshot(String identifier) implements TransactionControl {}

    /// SET SESSION CHARACTERISTICS AS TRANSACTION.
    record SetSessionCharacteristics(Modes modes) implements TransactionControl {}

    /// SET CONSTRAINTS; ALL has no names.
    record SetConstraints(List<QualifiedName> names, boolean deferred)
            implements TransactionControl {}

    /// The modes that a statement names; the others are null.
    record Modes(
            @Nullable IsolationLevel isolation,
            @Nullable Boolean readOnly,
            @Nullable Boolean deferrable,
            @Nullable Expr systemTime) {}

    /// The levels of the SQL standard.
    enum IsolationLevel {
        READ_UNCOMMITTED,
        READ_COMMITTED,
        REPEATABLE_READ,
        SERIALIZABLE
    }
}

package io.capstan.sqlsim.program;

import java.util.List;

/// One application: its tables, its transactions and its laws.
public interface Program {
    /// The statements that create and fill its tables.
    List<String> schema();

    /// The tables that migrations may change.
    default List<MigratedTable> migratedTables() {
        return List.of();
    }

    /// Runs one transaction. A failure that applications must expect is thrown.
    void run(SqlAttempt attempt);

    /// Each of them commits by itself before the last audit.
    default List<String> lastStatements() {
        return List.of();
    }

    /// Reads its tables and checks its laws.
    void audit(SqlAudit audit);

    /// Checks the laws that hold only after all batches are replayed and all replicas agree.
    default void auditHealed(SqlAudit audit) {}
}

package io.capstan.sql.session;

/// Ends an attempt at a statement that must start again with a newer snapshot.
final class StatementRestart extends RuntimeException {
    private static final long serialVersionUID = 1;

    StatementRestart() {
        super(null, null, false, false);
    }
}

package io.capstan.sql.session;

import io.capstan.sql.store.KvException;

/// Ends an attempt at a statement that must start again with a newer snapshot.
final class StatementRestart extends RuntimeException {
    private static final long serialVersionUID = 1;

    StatementRestart() {
        super(null, null, false, false);
    }

    /// For a statement that cannot start again. To go on would skip a row that may only have moved.
    static KvException refusal() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access due to a concurrent delete or change of a primary key");
    }
}

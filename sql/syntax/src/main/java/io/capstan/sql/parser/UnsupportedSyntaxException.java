package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Command;

/// Abandons a statement at a feature that PostgreSQL has and the syntax tree cannot express.
final class UnsupportedSyntaxException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String feature;
    private final int position;

    UnsupportedSyntaxException(String feature, int position) {
        super(feature, null, false, false);
        this.feature = feature;
        this.position = position;
    }

    Command.Unsupported toStatement() {
        return new Command.Unsupported(feature, position);
    }

    SqlException toError() {
        return SqlException.unsupported(feature).at(position);
    }
}

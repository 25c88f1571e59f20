package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.type.Collation;

/// Gives a bound value the direction of its key in ORDER BY.
final class SortKeys {
    private SortKeys() {}

    static Ordering ordering(Expression value, SortKey key) {
        Collation collation = value.type().collation();
        if (key.ignoresCollation() && collation != null && !collation.isByCodePoints())
            throw SqlException.unsupported("USING ~<~ or ~>~ for text with a language's collation")
                    .withHint("Write COLLATE \"C\" instead.")
                    .at(key.expr().position());
        return new Ordering(value, key.descending(), key.nullsFirst());
    }
}

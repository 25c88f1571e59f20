package io.capstan.sql.binder;

import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Collation;

/// Gives a bound value the direction of its key in ORDER BY.
final class SortKeys {
    private SortKeys() {}

    static Ordering ordering(Expression value, SortKey key) {
        Collation collation = value.type().collation();
        boolean needsCodePoints =
                key.ignoresCollation() && collation != null && !collation.isByCodePoints();
        return new Ordering(
                needsCodePoints ? byCodePoints(value) : value, key.descending(), key.nullsFirst());
    }

    private static Expression byCodePoints(Expression text) {
        Collation plain =
                BuiltInCollation.find(each -> each.name().equals("C")).orElseThrow().collation();
        return Conversion.collating(text, plain.explicit(), CastContext.EXPLICIT);
    }
}

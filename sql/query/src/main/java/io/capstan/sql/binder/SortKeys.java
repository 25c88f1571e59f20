package io.capstan.sql.binder;

import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;

/// Gives a bound value the direction of its key in ORDER BY.
final class SortKeys {
    private SortKeys() {}

    static Ordering ordering(Expression value, SortKey key, Coercions coercions) {
        Expression sorted = inSortType(value, coercions);
        if (!sorted.type().equals(value.type()))
            return new Ordering(sorted, key.descending(), key.nullsFirst());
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

    static Expression relabeled(Expression value, SqlType type) {
        return new Conversion(
                value,
                Casts.find(type, type, CastContext.ASSIGNMENT).orElseThrow(),
                type,
                CastContext.ASSIGNMENT);
    }

    static Expression inSortType(Expression value, Coercions coercions) {
        SqlType sortType = coercions.namespace().functions().sortType(value.type());
        return sortType.equals(value.type()) ? value : relabeled(value, sortType);
    }
}

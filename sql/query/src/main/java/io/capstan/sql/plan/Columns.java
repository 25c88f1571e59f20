package io.capstan.sql.plan;

import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Recognises columns in expressions.
final class Columns {
    private Columns() {}

    /// The slot that the expression reads, if it has that slot's values in that slot's order.
    static @Nullable SlotValue plain(Expression expression) {
        if (expression instanceof Conversion conversion) {
            return conversion.cast().keepsValue()
                            && sortAlike(conversion.type(), conversion.operand().type())
                    ? plain(conversion.operand())
                    : null;
        }
        return expression instanceof SlotValue value ? value : null;
    }

    /// The number of the [#plain] slot, or -1.
    static int slot(Expression expression) {
        SlotValue column = plain(expression);
        return column == null ? -1 : column.slot();
    }

    /// Whether values of the two types compare, hash and encode in the same way.
    static boolean sortAlike(SqlType one, SqlType other) {
        if (!Collation.areAlike(one, other)) return false;
        return one.is(other)
                || (one.isInteger() && other.isInteger())
                || (isPlainText(one) && isPlainText(other));
    }

    /// Whether it is text that is equal only to the same characters, in whichever order it sorts.
    static boolean isDeterministicText(SqlType type) {
        Collation collation = type.collation();
        return isPlainText(type) && (collation == null || collation.hasPlainEquality());
    }

    /// The same text without the casts that change at most its order.
    static Expression uncollated(Expression expression) {
        return expression instanceof Conversion conversion
                        && conversion.cast().keepsValue()
                        && isDeterministicText(conversion.type())
                        && isDeterministicText(conversion.operand().type())
                ? uncollated(conversion.operand())
                : expression;
    }

    /// The value with the collation of this type.
    static Expression collatedLike(SqlType type, Expression value) {
        return Collation.areAlike(type, value.type())
                ? value
                : Conversion.collating(uncollated(value), type.collation(), CastContext.IMPLICIT);
    }

    static boolean isPlainText(SqlType type) {
        return type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR) || type.is(SqlType.NAME);
    }
}

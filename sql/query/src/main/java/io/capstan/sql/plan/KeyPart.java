package io.capstan.sql.plan;

import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Index;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;

/// One column or expression of an index, as a query would write it.
sealed interface KeyPart {
    SqlType type();

    boolean matches(Expression expression);

    boolean mayOccurIn(Conjunct condition);

    /// Whether the expression has the part's values, perhaps in another order. That is enough for
    /// `=`.
    default boolean hasValuesOf(Expression expression) {
        return matches(expression)
                || (Columns.isDeterministicText(type())
                        && Columns.isDeterministicText(expression.type())
                        && matches(Columns.collatedLike(type(), expression)));
    }

    /// In the order in which the index stores it.
    default KeyPart storedAs(Index.Part part) {
        return part.ignoresLocale() ? new Collated(this, type().withCollation(null)) : this;
    }

    /// Text that the index sorts by another collation than its own. Both are deterministic.
    record Collated(KeyPart text, SqlType type) implements KeyPart {
        @Override
        public boolean matches(Expression expression) {
            return Columns.sortAlike(expression.type(), type) && text.hasValuesOf(expression);
        }

        @Override
        public boolean mayOccurIn(Conjunct condition) {
            return text.mayOccurIn(condition);
        }
    }

    /// A column of the table.
    record OfColumn(SlotValue column) implements KeyPart {
        @Override
        public SqlType type() {
            return column.type();
        }

        @Override
        public boolean matches(Expression expression) {
            return Columns.slot(expression) == column.slot();
        }

        @Override
        public boolean mayOccurIn(Conjunct condition) {
            return condition.slots().get(column.slot());
        }
    }

    /// An expression. It is compared by its text, because that is what an index stores.
    record OfExpression(String sql, SqlType type, Source.Stored source, Assumptions assumptions)
            implements KeyPart {
        @Override
        public boolean matches(Expression expression) {
            if (expression instanceof Conversion cast
                    && cast.cast().keepsValue()
                    && Columns.sortAlike(cast.type(), type)
                    && matches(cast.operand())) return true;
            if (!expression.type().is(type) || !Collation.areAlike(expression.type(), type))
                return false;
            Expression own = ComputedIndex.withOwnNames(expression, source);
            if (!ComputedIndex.canCompare(own, source)) return false;
            // Drivers send the key of `data ->> 'key'` as a parameter.
            return Assumptions.hasParameter(own)
                    ? assumptions.proves(
                            sql,
                            own,
                            execution -> hasText(ComputedIndex.withValues(own, execution)))
                    : hasText(own);
        }

        private boolean hasText(Expression expression) {
            return Expressions.comparableText(expression).equals(sql);
        }

        @Override
        public boolean mayOccurIn(Conjunct condition) {
            return condition.slots().intersects(source.slots());
        }
    }
}

package io.capstan.sql.binder;

import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.plan.Source;
import java.util.BitSet;
import java.util.List;

/// Some bound items of FROM: where their rows come from, and what they are called.
record BoundFrom(Source source, VisibleNames names) {
    /// Assumed for sources of unknown size, such as functions.
    static final double GUESSED_ROWS = 100;

    /// The rows of VALUES or of a set operation, which have no table name.
    static BoundFrom unnamed(
            Operator operator, double rows, List<NamedValue> columns, BitSet dependencies) {
        return new BoundFrom(
                new Source.Fixed(operator, rows, NamedValue.slots(columns).toSet(), dependencies),
                new VisibleNames(List.of(), columns));
    }

    BoundFrom crossJoin(BoundFrom other) {
        return new BoundFrom(
                Source.join(Source.JoinKind.INNER, source, other.source, Constant.TRUE),
                names.and(other.names));
    }
}

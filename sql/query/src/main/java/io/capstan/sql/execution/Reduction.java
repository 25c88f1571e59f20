package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import java.util.List;
import java.util.stream.Stream;

/// How a shard can spare an operator rows that pass the filter. The operator itself stays in the
/// session and gets fewer rows, so it does not matter which parts of a scan were reduced.
sealed interface Reduction {
    /// Everything that it evaluates for a row.
    List<Expression> inputs();

    /// All rows are needed.
    record None() implements Reduction {
        @Override
        public List<Expression> inputs() {
            return List.of();
        }
    }

    /// Only the first row of each key in a part.
    record FirstOfKeys(List<Expression> keys) implements Reduction {
        @Override
        public List<Expression> inputs() {
            return keys;
        }
    }

    /// Only the first rows of a part in this order.
    record Top(List<Ordering> order, int rows) implements Reduction {
        @Override
        public List<Expression> inputs() {
            return Ordering.values(order);
        }
    }

    /// The first row of each group in a part, with the partial states of the calls.
    record Groups(List<Expression> keys, List<AggregateCall> calls) implements Reduction {
        @Override
        public List<Expression> inputs() {
            return Stream.concat(
                            keys.stream(), calls.stream().flatMap(call -> call.inputs().stream()))
                    .toList();
        }
    }
}

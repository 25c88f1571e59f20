package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A statement whose names are resolved.
@FunctionalInterface
interface Plan {
    StatementResult run(@Nullable Object[] parameters);

    /// Empty for a statement without a result set.
    default Optional<List<ResultColumn>> columns() {
        return Optional.empty();
    }

    /// The query or modification that the statement runs, if it has one.
    default Optional<RowPlan> rowPlan() {
        return Optional.empty();
    }

    /// A plan with columns of its own, which may run a query or modification.
    record Described(Optional<List<ResultColumn>> columns, Optional<RowPlan> rowPlan, Plan body)
            implements Plan {
        @Override
        public StatementResult run(@Nullable Object[] parameters) {
            return body.run(parameters);
        }
    }

    static Optional<List<ResultColumn>> textColumns(String... names) {
        return Optional.of(
                Arrays.stream(names)
                        .map(name -> new ResultColumn(name, SqlType.TEXT, 0, 0))
                        .toList());
    }
}

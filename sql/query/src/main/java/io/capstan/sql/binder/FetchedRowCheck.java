package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.CursorPositions;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// A condition of WHERE CURRENT OF that is true or fails. Without a lock, another row can have
/// taken the key of the fetched one.
record FetchedRowCheck(Expression cursorName, Expression hasKey, Expression version)
        implements Expression {
    static Optional<Expression> versionOf(Source.Stored source) {
        int position = source.table().columns().indexOf(Column.VERSION);
        return position < 0 ? Optional.empty() : Optional.of(source.columns().get(position));
    }

    @Override
    public Object evaluate(Execution execution) {
        if (hasKey.evaluate(execution) instanceof Boolean matches
                && matches
                && cursorName.evaluate(execution) instanceof String name)
            execution
                    .functions()
                    .service(CursorPositions.class)
                    .requireFetchedRow(name, version.evaluate(execution));
        return true;
    }

    @Override
    public SqlType type() {
        return SqlType.BOOL;
    }

    @Override
    public List<Expression> operands() {
        return List.of(cursorName, hasKey, version);
    }

    @Override
    public Volatility volatility() {
        return Volatility.STABLE;
    }

    @Override
    public String sql() {
        return "CURRENT OF " + cursorName.sql();
    }
}

package io.capstan.sql.expression;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;

/// Whether TABLESAMPLE chooses a row. The same seed chooses the same rows.
///
/// @param row its `ctid`
public record InSample(Expression row, Expression percent, Expression seed) implements Expression {
    @Override
    public SqlType type() {
        return SqlType.BOOL;
    }

    @Override
    public Object evaluate(Execution execution) {
        if (!(percent.evaluate(execution) instanceof Number share))
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_ARGUMENT, "TABLESAMPLE parameter cannot be null");
        if (!(seed.evaluate(execution) instanceof Number start))
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_REPEAT,
                    "TABLESAMPLE REPEATABLE parameter cannot be null");
        if (!(share.doubleValue() >= 0 && share.doubleValue() <= 100))
            throw new SqlException(
                    SqlState.INVALID_TABLESAMPLE_ARGUMENT,
                    "sample percentage must be between 0 and 100");
        long hash = mix(Double.doubleToLongBits(start.doubleValue()));
        for (byte each : ((Bytes) Objects.requireNonNull(row.evaluate(execution))).toArray())
            hash = mix(hash + each);
        return (hash >>> 11) * 0x1p-53 * 100 < share.doubleValue();
    }

    /// One step of SplitMix64.
    private static long mix(long value) {
        long z = value + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    @Override
    public String sql() {
        return "TABLESAMPLE bernoulli (" + percent.sql() + ")";
    }

    @Override
    public List<Expression> operands() {
        return List.of(row, percent, seed);
    }
}

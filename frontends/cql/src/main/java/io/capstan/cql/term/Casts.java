package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.type.ScalarText;
import io.capstan.cql.type.Temporals;
import io.capstan.cql.type.Uuids;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// `CAST (value AS type)`.
final class Casts {
    private Casts() {}

    static Term cast(Term operand, Expression.Cast cast) {
        Scalar to = cast.type();
        if (operand.type() == to) return operand;
        UnaryOperator<Bytes> conversion =
                operand.type() instanceof Scalar from ? conversion(from, to) : null;
        if (conversion == null)
            throw invalid(
                    "Invalid call to function system.cast_as_{}, none of its type signatures match ({} of type {} cannot be cast to {})",
                    to,
                    cast.value(),
                    operand.type(),
                    to);
        return new Term.Computed(
                to,
                scope -> {
                    Bytes value = operand.evaluate(scope);
                    return value == null || (value.isEmpty() && operand.type() != Scalar.ASCII)
                            ? null
                            : conversion.apply(value);
                });
    }

    private static @Nullable UnaryOperator<Bytes> conversion(Scalar from, Scalar to) {
        if (from.isNumber() && to.isNumber() && to != Scalar.COUNTER)
            return value -> Numbers.of(to, Numbers.read(from, value));
        if (to.isText() && from != Scalar.BLOB && from != Scalar.TEXT && from != Scalar.DURATION)
            return value -> Bytes.utf8(ScalarText.print(from, value));
        boolean instant =
                from == Scalar.TIMEUUID || from == Scalar.TIMESTAMP || from == Scalar.DATE;
        return instant && (to == Scalar.TIMESTAMP || to == Scalar.DATE)
                ? value -> ofMillis(to, millis(from, value))
                : null;
    }

    static long millis(CqlType type, Bytes value) {
        if (type == Scalar.TIMEUUID) return Uuids.millis(value);
        return type == Scalar.DATE
                ? Temporals.epochDay(value) * Temporals.MILLIS_PER_DAY
                : value.longAt(0);
    }

    static Bytes ofMillis(CqlType type, long millis) {
        return type == Scalar.DATE
                ? Temporals.date(millis / Temporals.MILLIS_PER_DAY)
                : Bytes.ofLong(millis);
    }
}

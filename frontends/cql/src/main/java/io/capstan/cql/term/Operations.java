package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.type.CqlDuration;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.type.Temporals;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// The arithmetic operators. Whole numbers wrap around, as in Cassandra.
public final class Operations {
    private static final MathContext PRECISION = new MathContext(10_000, RoundingMode.HALF_UP);
    private static final int MIN_QUOTIENT_DIGITS = 32;
    private static final int MAX_QUOTIENT_SCALE = 1000;

    private Operations() {}

    static Term compile(
            TermCompiler compiler, Expression.Arithmetic operation, @Nullable CqlType wanted) {
        Term left = operand(compiler, operation.left(), wanted);
        Term right = operand(compiler, operation.right(), wanted);
        if (left == null)
            left =
                    untyped(
                            compiler,
                            operation,
                            operation.left(),
                            wanted != null ? wanted : right == null ? null : right.type(),
                            wanted != null);
        boolean temporal = left.type() == Scalar.TIMESTAMP || left.type() == Scalar.DATE;
        if (right == null)
            right =
                    untyped(
                            compiler,
                            operation,
                            operation.right(),
                            temporal ? Scalar.DURATION : wanted != null ? wanted : left.type(),
                            temporal || wanted != null);
        return combine(operation, left, right);
    }

    private static @Nullable Term operand(
            TermCompiler compiler, Expression operand, @Nullable CqlType wanted) {
        if (operand instanceof Expression.TupleLiteral(List<Expression> one) && one.size() == 1)
            return operand(compiler, one.getFirst(), wanted);
        return operand instanceof Expression.Arithmetic inner
                ? compile(compiler, inner, wanted)
                : compiler.typed(operand);
    }

    /// A marker takes the type `near`. A constant does so if that is `binding` and accepts it.
    private static Term untyped(
            TermCompiler compiler,
            Expression.Arithmetic operation,
            Expression operand,
            @Nullable CqlType near,
            boolean binding) {
        boolean fits =
                binding
                        && operand instanceof Expression.Literal literal
                        && near instanceof Scalar scalar
                        && Literals.accepts(scalar, literal.kind());
        Term term = fits ? null : compiler.preferred(operand);
        if (term != null) return term;
        if (near == null)
            throw invalid(
                    "Ambiguous '{}' operation with args {} and {}: use type hint to disambiguate, example '(int) ?'",
                    operation.operator(),
                    operation.left(),
                    operation.right());
        return compiler.compile(operand, operand.toString(), near);
    }

    public static Term combine(Expression.Arithmetic operation, Term left, Term right) {
        char operator = operation.operator();
        if (left.type() instanceof Scalar first && right.type() instanceof Scalar second) {
            if (first.isNumber() && second.isNumber()) {
                Scalar type = resultType(first, second);
                return binary(
                        type,
                        operator,
                        left,
                        right,
                        (a, b) ->
                                Numbers.of(
                                        type,
                                        apply(
                                                type,
                                                operator,
                                                Numbers.read(first, a),
                                                Numbers.read(second, b))));
            }
            if (first.isText() && second.isText() && operator == '+')
                return binary(
                        first == second ? first : Scalar.TEXT,
                        operator,
                        left,
                        right,
                        Bytes::concat);
            if ((first == Scalar.TIMESTAMP || first == Scalar.DATE)
                    && second == Scalar.DURATION
                    && (operator == '+' || operator == '-')) {
                return binary(
                        first,
                        operator,
                        left,
                        right,
                        (a, b) -> shift(first, a, CqlDuration.read(b), operator == '+' ? 1 : -1));
            }
        }
        throw invalid(
                "the '{}' operation is not supported between {} and {}",
                operator,
                operation.left(),
                operation.right());
    }

    private static Term binary(
            Scalar type, char operator, Term left, Term right, BinaryOperator<Bytes> body) {
        return new Term.Computed(
                type,
                scope -> {
                    Bytes first = left.evaluate(scope);
                    Bytes second = right.evaluate(scope);
                    if (first == null
                            || second == null
                            || (!type.isText() && (first.isEmpty() || second.isEmpty())))
                        return null;
                    try {
                        return body.apply(first, second);
                    } catch (ArithmeticException | DateTimeException e) {
                        Bytes details =
                                new BodyWriter()
                                        .string("system")
                                        .string(String.valueOf(operator))
                                        .strings(
                                                List.of(
                                                        left.type().toString(),
                                                        right.type().toString()))
                                        .toBytes();
                        throw new CqlException(
                                ErrorKind.FUNCTION_FAILURE,
                                "the operation '"
                                        + left.type()
                                        + " "
                                        + operator
                                        + " "
                                        + right.type()
                                        + "' failed: "
                                        + e.getMessage(),
                                details);
                    }
                });
    }

    private static Scalar resultType(Scalar left, Scalar right) {
        int width =
                Math.max(
                        left.width() == 0 ? 16 : left.width(),
                        right.width() == 0 ? 16 : right.width());
        if (!left.isInteger() || !right.isInteger())
            return width <= 4 ? Scalar.FLOAT : width == 8 ? Scalar.DOUBLE : Scalar.DECIMAL;
        return switch (width) {
            case 1 -> Scalar.TINYINT;
            case 2 -> Scalar.SMALLINT;
            case 4 -> Scalar.INT;
            case 8 -> Scalar.BIGINT;
            default -> Scalar.VARINT;
        };
    }

    static Number apply(Scalar type, char operator, Number left, Number right) {
        if (type == Scalar.FLOAT) return floating(operator, left.floatValue(), right.floatValue());
        if (type == Scalar.DOUBLE)
            return floating(operator, left.doubleValue(), right.doubleValue());
        BigDecimal a = exact(type, left);
        BigDecimal b = exact(type, right);
        if (type != Scalar.DECIMAL && b.signum() == 0 && (operator == '/' || operator == '%'))
            throw new ArithmeticException(
                    type.width() > 0 ? "/ by zero" : "BigInteger divide by zero");
        MathContext precision = type == Scalar.DECIMAL ? PRECISION : MathContext.UNLIMITED;
        return switch (operator) {
            case '+' -> a.add(b, precision);
            case '-' -> a.subtract(b, precision);
            case '*' -> a.multiply(b, precision);
            case '%' -> a.remainder(b);
            default ->
                    type == Scalar.DECIMAL
                            ? divide(a, b)
                            : a.toBigInteger().divide(b.toBigInteger());
        };
    }

    /// Cassandra makes a decimal of a small number by way of a double, which shows in the scale.
    private static BigDecimal exact(Scalar result, Number number) {
        boolean viaDouble =
                result == Scalar.DECIMAL
                        && (number instanceof Float
                                || (number instanceof Long whole && whole >> 53 == whole >> 63));
        return Numbers.bounded(Numbers.exact(viaDouble ? (Number) number.doubleValue() : number));
    }

    private static BigDecimal divide(BigDecimal left, BigDecimal right) {
        int firstDigit = (left.precision() - left.scale()) - (right.precision() - right.scale());
        int scale =
                Math.max(
                        Math.max(MIN_QUOTIENT_DIGITS - firstDigit, MIN_QUOTIENT_DIGITS),
                        Math.max(left.scale(), right.scale()));
        return left.divide(right, Math.min(scale, MAX_QUOTIENT_SCALE), RoundingMode.HALF_UP)
                .stripTrailingZeros();
    }

    private static double floating(char operator, double left, double right) {
        return switch (operator) {
            case '+' -> left + right;
            case '-' -> left - right;
            case '*' -> left * right;
            case '%' -> left % right;
            default -> left / right;
        };
    }

    private static Bytes shift(Scalar type, Bytes value, CqlDuration by, int sign) {
        if (type == Scalar.DATE && by.nanos() % (Temporals.MILLIS_PER_DAY * 1_000_000) != 0)
            throw new ArithmeticException("The duration must have a day precision. Was: " + by);
        if (by.nanos() % 1_000_000 != 0)
            throw new ArithmeticException(
                    "The duration must have a millisecond precision. Was: " + by);
        return Casts.ofMillis(type, plus(Casts.millis(type, value), by, sign));
    }

    static long plus(long millis, CqlDuration by, long times) {
        var start = Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
        return start.plusMonths(times * by.months())
                        .plusDays(times * by.days())
                        .toInstant()
                        .toEpochMilli()
                + times * (by.nanos() / 1_000_000);
    }

    static Term negate(Term operand) {
        if (!(operand.type() instanceof Scalar type) || !type.isNumber())
            throw invalid(
                    "Invalid call to function system._negate, none of its type signatures match (it takes a number, not {})",
                    operand.type());
        return new Term.Computed(
                type,
                scope -> {
                    Bytes value = operand.evaluate(scope);
                    return value == null || value.isEmpty()
                            ? null
                            : Numbers.of(
                                    type,
                                    apply(
                                            type,
                                            '*',
                                            Numbers.read(type, value),
                                            BigInteger.ONE.negate()));
                });
    }
}

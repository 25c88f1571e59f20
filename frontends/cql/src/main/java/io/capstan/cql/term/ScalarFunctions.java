package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.type.CqlDuration;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.type.Temporals;
import io.capstan.cql.type.Uuids;
import io.capstan.cql.type.Validation;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The functions whose signatures are fixed: those of time, UUIDs, blobs and mathematics.
final class ScalarFunctions {
    private static final List<Scalar> INSTANTS =
            List.of(Scalar.TIMEUUID, Scalar.TIMESTAMP, Scalar.DATE);

    private ScalarFunctions() {}

    /// `name` has no underscores, so that it stands for the old and the new spelling.
    static List<Overload> named(String name) {
        return switch (name) {
            case "now", "currenttimeuuid" ->
                    ambient(
                            Scalar.TIMEUUID,
                            node -> Uuids.atMicros(node.nextMicros(), node.randomLong()));
            case "uuid" ->
                    ambient(
                            Scalar.UUID,
                            node -> Uuids.random(node.randomLong(), node.randomLong()));
            case "currenttimestamp" ->
                    ambient(Scalar.TIMESTAMP, node -> Bytes.ofLong(node.nowMillis()));
            case "currentdate" ->
                    ambient(Scalar.DATE, node -> Casts.ofMillis(Scalar.DATE, node.nowMillis()));
            case "currenttime" ->
                    ambient(
                            Scalar.TIME,
                            node ->
                                    Bytes.ofLong(
                                            node.nowMillis()
                                                    % Temporals.MILLIS_PER_DAY
                                                    * 1_000_000));
            case "mintimeuuid" ->
                    List.of(
                            Overload.unary(
                                    Scalar.TIMESTAMP,
                                    Scalar.TIMEUUID,
                                    time -> Uuids.firstAt(time.longAt(0))));
            case "maxtimeuuid" ->
                    List.of(
                            Overload.unary(
                                    Scalar.TIMESTAMP,
                                    Scalar.TIMEUUID,
                                    time -> Uuids.lastAt(time.longAt(0))));
            case "todate" -> conversionsTo(Scalar.DATE);
            case "totimestamp" -> conversionsTo(Scalar.TIMESTAMP);
            case "tounixtimestamp" -> conversionsTo(Scalar.BIGINT);
            case "floor" -> floors();
            case "abs" -> numeric(ScalarFunctions::absolute);
            case "round" -> numeric(ScalarFunctions::rounded);
            case "exp" -> real(StrictMath::exp);
            case "log" -> real(StrictMath::log);
            case "log10" -> real(StrictMath::log10);
            default -> blobConversion(name);
        };
    }

    private static List<Overload> ambient(Scalar type, Function<Scope.Environment, Bytes> body) {
        return List.of(
                new Overload(List.of(), type, (_, scope) -> body.apply(scope.environment())));
    }

    private static List<Overload> conversionsTo(Scalar to) {
        return INSTANTS.stream()
                .filter(from -> from != to)
                .map(from ->
                        Overload.unary(
                                from, to, value -> Casts.ofMillis(to, Casts.millis(from, value))))
                .toList();
    }

    private static List<Overload> blobConversion(String name) {
        Scalar from =
                name.endsWith("asblob")
                        ? Scalar.named(name.substring(0, name.length() - "asblob".length()))
                        : null;
        if (from != null && from != Scalar.BLOB)
            return List.of(Overload.unary(from, Scalar.BLOB, value -> value));
        Scalar to =
                name.startsWith("blobas") ? Scalar.named(name.substring("blobas".length())) : null;
        if (to == null || to == Scalar.BLOB) return List.of();
        return List.of(
                Overload.unary(
                        Scalar.BLOB,
                        to,
                        value -> {
                            try {
                                return Validation.validate(to, value);
                            } catch (CqlException _) {
                                throw invalid(
                                        "In call to function system.{}, value 0x{} is not a valid binary representation for type {}",
                                        name,
                                        value.hex(),
                                        to);
                            }
                        }));
    }

    private static List<Overload> floors() {
        var overloads = new ArrayList<Overload>();
        for (Scalar type : INSTANTS) {
            Scalar result = type == Scalar.DATE ? type : Scalar.TIMESTAMP;
            Overload.Body body =
                    (arguments, _) -> {
                        long start =
                                arguments.size() > 2 ? Casts.millis(result, arguments.get(2)) : 0;
                        return Casts.ofMillis(
                                result,
                                floor(
                                        Casts.millis(type, arguments.getFirst()),
                                        CqlDuration.read(arguments.get(1)),
                                        start));
                    };
            overloads.add(new Overload(List.of(type, Scalar.DURATION), result, body));
            overloads.add(new Overload(List.of(type, Scalar.DURATION, result), result, body));
        }
        overloads.add(
                new Overload(
                        List.of(Scalar.TIME, Scalar.DURATION),
                        Scalar.TIME,
                        (arguments, _) -> {
                            CqlDuration step = CqlDuration.read(arguments.get(1));
                            check(
                                    step.months() == 0 && step.days() == 0 && step.nanos() > 0,
                                    "For time values, the floor can only be computed for durations smaller that a day");
                            return Bytes.ofLong(
                                    arguments.getFirst().longAt(0) / step.nanos() * step.nanos());
                        }));
        return overloads;
    }

    /// The last of the instants `start + n * step` that is not after `millis`.
    private static long floor(long millis, CqlDuration step, long start) {
        check(
                step.months() >= 0 && step.days() >= 0 && step.nanos() >= 0,
                "Negative durations are not supported by the floor function");
        check(
                step.nanos() % 1_000_000 == 0,
                "The floor cannot be computed for the {} duration as precision is below 1 millisecond",
                step);
        check(
                start <= millis,
                "The floor function starting time is greater than the provided time");
        long meanMonthMillis = 2_629_746_000L;
        long length =
                step.months() * meanMonthMillis
                        + step.days() * Temporals.MILLIS_PER_DAY
                        + step.nanos() / 1_000_000;
        if (length == 0) return millis;
        long count = Math.subtractExact(millis, start) / length + 1;
        while (Operations.plus(start, step, count) > millis) count--;
        return Operations.plus(start, step, count);
    }

    private static List<Overload> numeric(UnaryOperator<Number> body) {
        return Stream.of(Scalar.values())
                .filter(Scalar::isNumber)
                .map(type ->
                        Overload.unary(
                                type,
                                type,
                                value -> Numbers.of(type, body.apply(Numbers.read(type, value)))))
                .toList();
    }

    private static List<Overload> real(DoubleUnaryOperator body) {
        return numeric(number -> {
            double result = body.applyAsDouble(number.doubleValue());
            return number instanceof BigInteger ? Numbers.exact(result) : (Number) result;
        });
    }

    private static Number absolute(Number number) {
        if (number instanceof Float || number instanceof Double)
            return Math.abs(number.doubleValue());
        return Numbers.exact(number).abs();
    }

    private static Number rounded(Number number) {
        if (number instanceof Float single) return Math.round(single);
        if (number instanceof Double wide) return Math.round(wide);
        return Numbers.bounded(Numbers.exact(number)).setScale(0, RoundingMode.HALF_UP);
    }
}

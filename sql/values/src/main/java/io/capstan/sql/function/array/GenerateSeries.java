package io.capstan.sql.function.array;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `generate_series`. Values are calculated as they are read, so a series takes no memory.
public final class GenerateSeries implements Iterator<Object> {
    private final SqlType type;
    private final Object last;
    private final int direction;
    private final Function<Object, @Nullable Object> successor;
    private @Nullable Object next;

    private GenerateSeries(
            Arguments a, int direction, Function<Object, @Nullable Object> successor) {
        if (direction == 0)
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "step size cannot equal zero");
        this.type = a.type(0);
        this.next = a.value(0);
        this.last = a.value(1);
        this.direction = direction;
        this.successor = successor;
    }

    public static void register(FunctionRegistry registry) {
        registry.forTypes("int4", "int8")
                .setReturning("generate_series(T, T, T?) T", GenerateSeries::integers);
        registry.forTypes("numeric")
                .setReturning("generate_series(T, T, T?) T", GenerateSeries::numerics);
        registry.forTypes("timestamp")
                .setReturning(
                        "generate_series(T, T, interval) T", a -> timestamps(a, ZoneOffset.UTC));
        registry.stable()
                .forTypes("timestamptz")
                .setReturning(
                        "generate_series(T, T, interval) T",
                        a -> timestamps(a, a.context().timeZone()));
    }

    @Override
    public boolean hasNext() {
        return next != null && Values.compare(type, next, last) * direction <= 0;
    }

    @Override
    public Object next() {
        if (!hasNext()) throw new NoSuchElementException();
        Object current = requireNonNull(next);
        next = successor.apply(current);
        return current;
    }

    private static GenerateSeries integers(Arguments a) {
        long step = a.has(2) ? a.int8(2) : 1;
        return new GenerateSeries(
                a, Long.signum(step), value -> plusUnlessOverflow((Long) value, step));
    }

    private static @Nullable Long plusUnlessOverflow(long value, long step) {
        return (value + step < value) == (step < 0) ? value + step : null;
    }

    private static GenerateSeries numerics(Arguments a) {
        for (int i = 0; i < a.count(); i++) {
            if (!(a.value(i) instanceof BigDecimal))
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "start, stop and step of a series must be finite");
        }
        Number step = a.has(2) ? a.number(2) : BigDecimal.ONE;
        return new GenerateSeries(
                a, Numerics.signum(step), value -> Numerics.add((Number) value, step));
    }

    private static GenerateSeries timestamps(Arguments a, ZoneId zone) {
        Interval step = a.interval(2);
        return new GenerateSeries(
                a,
                step.compareLength(Interval.ZERO),
                value -> DateTimes.plus((Long) value, step, zone));
    }
}

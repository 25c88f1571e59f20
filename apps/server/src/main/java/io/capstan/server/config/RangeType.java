package io.capstan.server.config;

import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.function.Function;

/// A number, duration or size within a range, both ends included.
public final class RangeType<T extends Comparable<T>> implements SettingType<T> {
    private final String form;
    private final String unit;
    private final T min;
    private final T max;
    private final Function<String, ParseResult<T>> reader;
    private final Function<T, String> printer;

    private RangeType(
            String form,
            String unit,
            T least,
            T most,
            Function<String, ParseResult<T>> reader,
            Function<T, String> printer) {
        this.form = form;
        this.unit = unit;
        this.min = least;
        this.max = most;
        this.reader = reader;
        this.printer = printer;
    }

    /// A duration, written with its unit: [Durations].
    static RangeType<Duration> time(Duration least, Duration most) {
        return new RangeType<>("time", "", least, most, Durations::parse, Durations::format);
    }

    /// A number of bytes, written with its unit: [ByteSizes].
    static RangeType<Long> size(long least, long most) {
        return new RangeType<>("size", "", least, most, ByteSizes::parse, ByteSizes::print);
    }

    /// A whole number of `unit`, such as `entries`, written without it.
    static RangeType<Long> count(String unit, long least, long most) {
        return new RangeType<>(
                "number",
                " " + unit,
                least,
                most,
                RangeType::whole,
                number -> Long.toString(number));
    }

    /// A fraction, such as `0.01`.
    static RangeType<Double> fraction(double least, double most) {
        return new RangeType<>(
                "fraction",
                "",
                least,
                most,
                RangeType::decimal,
                number -> BigDecimal.valueOf(number).toPlainString());
    }

    private static ParseResult<Long> whole(String text) {
        return text.matches("\\d{1,18}")
                ? new ParseResult.Value<>(Long.parseLong(text))
                : new ParseResult.Invalid<>("'" + text + "' is not a whole number");
    }

    private static ParseResult<Double> decimal(String text) {
        return text.matches("\\d{1,9}(\\.\\d{1,9})?")
                ? new ParseResult.Value<>(Double.parseDouble(text))
                : new ParseResult.Invalid<>("'" + text + "' is not a number such as 0.01");
    }

    @Override
    public ParseResult<T> parse(String text) {
        return switch (reader.apply(text)) {
            case ParseResult.Value<T>(T value) when isWithin(value) ->
                    new ParseResult.Value<>(value);
            case ParseResult.Value<T> _ ->
                    new ParseResult.Invalid<>("'" + text + "' is out of range: " + range());
            case ParseResult.Invalid<T>(String message) ->
                    new ParseResult.Invalid<>(message + "; allowed: " + range());
        };
    }

    private boolean isWithin(T value) {
        return min.compareTo(value) <= 0 && value.compareTo(max) <= 0;
    }

    @Override
    public String print(T value) {
        return printer.apply(value);
    }

    @Override
    public String syntax() {
        return form;
    }

    @Override
    public String range() {
        return print(min) + " to " + print(max) + unit;
    }
}

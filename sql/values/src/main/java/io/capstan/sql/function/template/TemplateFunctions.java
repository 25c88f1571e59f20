package io.capstan.sql.function.template;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.time.DateTimes;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// Registers the functions that take a template.
public final class TemplateFunctions {
    private TemplateFunctions() {}

    public static void register(FunctionRegistry registry) {
        FunctionRegistry stable = registry.stable();
        stable.forTypes("int4", "int8", "numeric")
                .scalar(
                        "to_char(T, text) text",
                        a ->
                                new NumberPrinter(a.text(1), a.number(0), false)
                                        .print(a.context().style().currency()));
        stable.forTypes("float4", "float8")
                .scalar(
                        "to_char(T, text) text",
                        a ->
                                new NumberPrinter(a.text(1), a.number(0), true)
                                        .print(a.context().style().currency()));
        stable.scalar(
                "to_number(text, text) numeric",
                a -> new NumberReader(a.text(0), a.text(1)).read());
        registry.volatileResult()
                .scalar(
                        "timeofday() text",
                        a ->
                                new DateTimePrinter(
                                                DateTimes.fromUnixMicros(
                                                        a.context().clockUnixMicros()),
                                                a.context().timeZone())
                                        .print("Dy Mon DD HH24:MI:SS.US YYYY TZ"));
        stable.scalar("to_char(timestamp, text) text", a -> printTimestamp(a, null));
        stable.scalar(
                "to_char(timestamptz, text) text", a -> printTimestamp(a, a.context().timeZone()));
        stable.scalar(
                "to_char(interval, text) text",
                a -> new DateTimePrinter(a.interval(0)).print(a.text(1)));
        stable.scalar(
                "to_date(text, text) date", a -> DateTimeReader.read(a.text(0), a.text(1)).date());
        stable.scalar(
                "to_timestamp(text, text) timestamptz",
                a -> DateTimeReader.read(a.text(0), a.text(1)).instant(a.context().timeZone()));
    }

    private static @Nullable String printTimestamp(Arguments a, @Nullable ZoneId zone) {
        return DateTimes.isFinite(a.int8(0))
                ? new DateTimePrinter(a.int8(0), zone).print(a.text(1))
                : null;
    }
}

package io.capstan.cli.common;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import java.time.Duration;
import picocli.CommandLine;

/// Reads a duration such as `20s`; a number without a unit, also `0.5`, means seconds.
public final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return switch (Durations.parse(text)) {
            case ParseResult.Value<Duration>(Duration time) -> time;
            case ParseResult.Invalid<Duration>(String why) -> seconds(text, why);
        };
    }

    private static Duration seconds(String text, String otherwise) {
        try {
            double seconds = Double.parseDouble(text);
            if (seconds >= 0) return Duration.ofNanos((long) (seconds * 1e9));
        } catch (NumberFormatException _) {
            // It gets the same message as a negative number.
        }
        throw new CommandLine.TypeConversionException(otherwise);
    }
}

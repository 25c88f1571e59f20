package io.capstan.cli.backup;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses `--at`: a time with its zone, or how long ago.
final class TimeConverter implements ITypeConverter<Instant> {
    static final String FORMS = "2026-12-24T18:00:00Z, or 5m for five minutes ago";

    @Override
    public Instant convert(String text) {
        if (Durations.parse(text.replaceFirst("^-", ""))
                instanceof ParseResult.Value<Duration>(Duration ago))
            return Instant.now().minus(ago);
        try {
            // SQL's now() prints a blank between date and time.
            return OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
        } catch (DateTimeParseException _) {
            throw new TypeConversionException(
                    "'" + text + "' is not a time with a zone; write " + FORMS);
        }
    }
}

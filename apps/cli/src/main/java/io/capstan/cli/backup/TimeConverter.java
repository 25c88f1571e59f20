package io.capstan.cli.backup;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses `--at`: a time with its zone, or how long ago.
final class TimeConverter implements ITypeConverter<Instant> {
    static final String FORMS = "2026-12-24T18:00:00Z, or 5m for five minutes ago";

    /// Also as SQL, PostgreSQL's log and `git log` print it. Names such as CST stand for several
    /// zones.
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d)(?:t| +)([\\d:.,]+) *(z|utc|gmt|[+-][\\d:]+|[a-z]+/\\S+)",
                    Pattern.CASE_INSENSITIVE);

    private static final Pattern UNIT_WORD =
            Pattern.compile("(?<=[\\d ])(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)our|(d)ay)s?");

    /// The cluster's clock counts no further than some thousand years.
    private static final int MAX_YEAR = 2999;

    @Override
    public Instant convert(String text) {
        return ago(text.strip())
                .map(Instant.now()::minus)
                .or(() -> instant(text.strip()))
                .orElseThrow(() ->
                        new TypeConversionException(
                                "'" + text + "' is not a time with a zone; write " + FORMS));
    }

    /// Such as `1h30m` or `5 minutes ago`.
    static Optional<Duration> ago(String text) {
        String brief = UNIT_WORD.matcher(text.replaceAll("^-| ago$", "")).replaceAll("$1$2$3$4");
        Duration sum = Duration.ZERO;
        for (String part : brief.split("(?<=[a-z]) *(?=\\d)", -1)) {
            if (!(Durations.parse(part) instanceof ParseResult.Value<Duration>(Duration time)))
                return Optional.empty();
            sum = sum.plus(time);
        }
        return Optional.of(sum);
    }

    private static Optional<Instant> instant(String text) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches()) return Optional.empty();
        String zone = parts.group(3).replaceFirst("(?i)^(z|utc|gmt)$", "Z");
        try {
            var local =
                    LocalDateTime.parse(parts.group(1) + "T" + parts.group(2).replace(',', '.'));
            List<ZoneOffset> offsets = ZoneId.of(zone).getRules().getValidOffsets(local);
            if (offsets.size() != 1)
                throw new TypeConversionException(
                        "the clocks change around "
                                + text
                                + "; write an offset such as +01:00 instead of the zone");
            return Optional.of(local.toInstant(offsets.getFirst()))
                    .filter(_ -> local.getYear() <= MAX_YEAR);
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }
}

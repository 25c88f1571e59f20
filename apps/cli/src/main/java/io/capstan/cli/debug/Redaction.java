package io.capstan.cli.debug;

import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.json.MalformedJson;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Removes from statuses and logs the texts that may quote a key, a value or a statement.
///
/// No pattern can find data in a sentence. So a text stays only if its field or event is listed
/// here as free of data, and whatever a later release adds is left out.
final class Redaction {
    private static final String LEFT_OUT = "(left out)";

    private static final Set<String> STATUS_FIELDS =
            Set.of(
                    "id",
                    "name",
                    "cluster",
                    "disk",
                    "time_zone_data",
                    "role",
                    "leader",
                    "detail",
                    "node",
                    "address",
                    "admin",
                    "liveness",
                    "accusers",
                    "lie",
                    "bottleneck",
                    "table",
                    "kind",
                    "reason",
                    "limit");

    private static final Set<String> LOG_FIELDS =
            Set.of(
                    "timestamp",
                    "severity_text",
                    "node",
                    "logger",
                    "event.name",
                    "hybrid_time",
                    "shard",
                    "replica",
                    "peer",
                    "port",
                    "reason",
                    "code",
                    "error.type",
                    "error.origin");

    /// Their sentences and fields have only names, addresses and numbers.
    private static final Pattern PLAIN_EVENTS =
            Pattern.compile(
                    "capstan\\.(node\\.(ready|waits|outdated|stops)|leader\\.(elected|lost)|member\\.(suspected|dead|alive)"
                            + "|snapshot\\.installed|lie\\.seen|rows\\.mended|disk\\.(full|freed)|join\\.stranger|certificate\\.loaded|secret\\.problem|request\\.traced)");

    /// It is no event, but has only places in the code.
    private static final Pattern BUSY_LOOP =
            Pattern.compile(
                    "the loop [\\w.-]+ has been busy for over \\d+ ms, in (?:[\\w.]+:-?\\d+(?: < )?)++");

    private static final String STACK = "error.stack";
    private static final Pattern FRAME =
            Pattern.compile("\\s+at [\\w.$/@<>-]+\\(\\w+\\.java:\\d+\\)");

    /// What `journalctl` and syslog put before a line.
    private static final Pattern JOURNAL_PREFIX =
            Pattern.compile("^(?:\\S+ +){2,4}[\\w.-]+\\[\\d+]: ");

    private static final Pattern TIME_AND_LEVEL =
            Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} (WARN|ERROR) ");
    private static final Pattern THROWN =
            Pattern.compile(
                    "(Caused by: |Exception in thread \"[\\w-]*\" )?(java|io|org)\\.[\\w.]+\\.[A-Z][\\w$]+(?=:|$)");

    private Redaction() {}

    /// Throws [MalformedJson].
    static String status(String json) {
        return JsonText.print(keep(STATUS_FIELDS, "", JsonText.parse(json))).utf8();
    }

    /// The lines of a page of the log, one object on each. Throws [MalformedJson].
    static String log(String json) {
        return JsonText.parse(json) instanceof Json.Obj page
                        && page.get("lines") instanceof Json.Arr lines
                ? lines.elements().stream()
                        .map(line -> logLine(line) + "\n")
                        .collect(Collectors.joining())
                : "";
    }

    /// A line of a node's standard error. Unless it is JSON, only the parts of a stack trace and
    /// the times of warnings stay.
    static Optional<String> outputLine(String written) {
        String line = JOURNAL_PREFIX.matcher(written).replaceFirst("");
        try {
            if (JsonText.parse(line) instanceof Json.Obj json && json.get("severity_text") != null)
                return Optional.of(logLine(json));
        } catch (MalformedJson _) {
            // It is plain text.
        }
        Matcher warning = TIME_AND_LEVEL.matcher(line);
        return warning.lookingAt() ? Optional.of(warning.group() + LEFT_OUT) : stackLine(line);
    }

    private static Optional<String> stackLine(String line) {
        if (FRAME.matcher(line).matches()) return Optional.of(line);
        Matcher thrown = THROWN.matcher(line);
        return thrown.lookingAt() ? Optional.of(thrown.group()) : Optional.empty();
    }

    private static String logLine(Json line) {
        boolean isPlain =
                line instanceof Json.Obj fields
                        && fields.get(STACK) == null
                        && fields.get("event.name") instanceof Json.Str event
                        && PLAIN_EVENTS.matcher(event.value()).matches();
        return JsonText.print(isPlain ? line : keep(LOG_FIELDS, "", line)).utf8();
    }

    private static Json keep(Set<String> fields, String name, Json value) {
        return switch (value) {
            case Json.Obj object -> {
                var kept = new Json.Obj();
                object.members()
                        .forEach((field, member) -> kept.put(field, keep(fields, field, member)));
                yield kept;
            }
            case Json.Arr array ->
                    Json.of(
                            array.elements().stream()
                                    .map(each -> keep(fields, name, each))
                                    .toList());
            case Json.Str text when name.equals(STACK) ->
                    Json.of(
                            text.value()
                                    .lines()
                                    .flatMap(line -> stackLine(line).stream())
                                    .collect(Collectors.joining("\n")));
            case Json.Str text when BUSY_LOOP.matcher(text.value()).matches() -> text;
            case Json.Str text ->
                    fields.contains(name) || text.value().isEmpty() ? text : Json.of(LEFT_OUT);
            case Json.Num _, Json.Bool _, Json.Null _ -> value;
        };
    }
}

package io.capstan.server.telemetry;

import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.text.MessageFormat;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/// Formats log lines: as text for people, or as one JSON object per line with the field names of
/// OpenTelemetry's log record.
abstract sealed class LogFormatter extends Formatter {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /// The event behind the line, if it has one.
    static @Nullable LogEvent eventOf(LogRecord line) {
        @Nullable Object[] parameters = line.getParameters();
        return parameters != null && parameters.length > 0 && parameters[0] instanceof LogEvent h
                ? h
                : null;
    }

    /// The exception behind the line, if it has one.
    static @Nullable Throwable failureOf(LogRecord line) {
        if (line.getThrown() != null) return line.getThrown();
        @Nullable Object[] parameters = line.getParameters();
        if (parameters == null || parameters.length == 0) return null;
        return parameters[parameters.length - 1] instanceof Throwable failure ? failure : null;
    }

    static String stack(Throwable failure) {
        StringWriter stack = new StringWriter();
        failure.printStackTrace(new PrintWriter(stack));
        return stack.toString();
    }

    static String messageText(LogRecord line) {
        LogEvent event = eventOf(line);
        if (event != null) return event.message();
        String message = line.getMessage() == null ? "" : line.getMessage();
        @Nullable Object[] parameters = line.getParameters();
        return parameters == null || parameters.length == 0
                ? message
                : new MessageFormat(message, Locale.ROOT).format(parameters);
    }

    /// `level`: the number that both logging interfaces of the JDK give a level.
    static LogLine.Severity severity(int level) {
        if (level >= Level.SEVERE.intValue()) return LogLine.Severity.ERROR;
        if (level >= Level.WARNING.intValue()) return LogLine.Severity.WARN;
        return level >= Level.INFO.intValue() ? LogLine.Severity.INFO : LogLine.Severity.DEBUG;
    }

    /// `16:20:01.123 WARN n1 another node is suspected to be down: n3 member=n3`, in UTC.
    static final class Text extends LogFormatter {
        @Override
        public String format(LogRecord line) {
            LogLine parts = LogLine.of(line, "");
            String text =
                    String.format(
                            Locale.ROOT,
                            "%s %-5s %s  %s%n",
                            CLOCK.format(parts.time()),
                            parts.severity(),
                            source(line),
                            LogLine.printable(parts.text()));
            Throwable failure = failureOf(line);
            return failure == null ? text : text + stack(failure);
        }

        private static String source(LogRecord line) {
            String logger = line.getLoggerName() == null ? "" : line.getLoggerName();
            return logger.startsWith("capstan.") ? logger.substring("capstan.".length()) : logger;
        }
    }

    static final class Json extends LogFormatter {
        private final String node;

        Json(String node) {
            this.node = node;
        }

        @Override
        public String format(LogRecord line) {
            Throwable failure = failureOf(line);
            JsonObject json = LogLine.of(line, node).toJson();
            if (failure != null) json.put("error.stack", stack(failure));
            return JsonOutput.STANDARD.print(json) + "\n";
        }
    }
}

package io.capstan.server.telemetry;

import java.util.LinkedHashMap;
import java.util.Map;

/// One log event: its kind, a message, and fields. It passes through the logger as the single
/// parameter; a plain logger prints its message.
record LogEvent(LogEventKind kind, String message, Map<String, Object> fields) {
    /// The name of the field with a trace's id.
    static final String TRACE = "trace_id";

    /// The name of the field with the id of a span of that trace.
    static final String SPAN = "span_id";

    static LogEvent of(LogEventKind kind, String message) {
        return new LogEvent(kind, message, new LinkedHashMap<>());
    }

    /// Adds a field. Its value is a string, a number or a boolean.
    LogEvent with(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(fields);
        more.put(name, value);
        return new LogEvent(kind, message, more);
    }

    @Override
    public String toString() {
        return message;
    }
}

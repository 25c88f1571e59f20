package io.capstan.sql.replication;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The options of `pgoutput`. Those that ask for unfinished transactions or for messages have
/// nothing to add, since only commits are sent and no function emits messages.
public record StreamOptions(List<String> publications, boolean isBinary) {
    private static final int MAX_VERSION = 4;

    private static final List<String> NAMES =
            List.of(
                    "proto_version",
                    "publication_names",
                    "binary",
                    "messages",
                    "streaming",
                    "two_phase",
                    "origin");

    /// An option without a value has the empty text.
    public static StreamOptions of(Map<String, String> options) {
        for (String name : options.keySet())
            if (!NAMES.contains(name)) throw invalid("unrecognized pgoutput option: %s", name);
        String version = required(options, "proto_version");
        if (!version.matches("[1-" + MAX_VERSION + "]"))
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "client sent proto_version=%s but we only support protocols 1 to %s",
                    version,
                    MAX_VERSION);
        if (isOn(options, "two_phase")) throw SqlException.unsupported("two-phase decoding");
        return new StreamOptions(
                CommandWords.names(required(options, "publication_names")),
                isOn(options, "binary"));
    }

    private static String required(Map<String, String> options, String name) {
        String value = options.get(name);
        if (value == null) throw invalid("option \"%s\" missing", name);
        return value;
    }

    static boolean isOn(Map<String, String> options, String name) {
        return switch (options.getOrDefault(name, "off").toLowerCase(Locale.ROOT)) {
            case "", "on", "true", "1" -> true;
            case "off", "false", "0" -> false;
            default ->
                    throw SqlErrors.of(SqlState.SYNTAX_ERROR, "%s requires a Boolean value", name);
        };
    }

    private static SqlException invalid(String format, String name) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, format.replace("%s", name));
    }
}

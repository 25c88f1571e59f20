package io.capstan.checker.io;

import java.util.Locale;
import java.util.Optional;

/// The file format of a history.
public enum HistoryFormat {
    EDN,
    JSON;

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The format of that name.
    public static Optional<HistoryFormat> named(String label) {
        for (HistoryFormat format : values()) {
            if (format.label().equals(label)) {
                return Optional.of(format);
            }
        }
        return Optional.empty();
    }

    /// Detects the format from the beginning of a text: JSON if it starts with an object whose
    /// first name is quoted, or with an array of such objects; otherwise EDN.
    static HistoryFormat of(String beginning) {
        String bare = beginning.strip();
        String inside = bare.startsWith("[") ? bare.substring(1).strip() : bare;
        boolean quoted = inside.startsWith("{") && inside.substring(1).strip().startsWith("\"");
        return quoted ? JSON : EDN;
    }
}

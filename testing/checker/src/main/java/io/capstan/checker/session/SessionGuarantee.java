package io.capstan.checker.session;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The session guarantees, which hold whichever replicas answer (Terry et al. 1994, section 3), as
/// far as the operations on one key can show them.
public enum SessionGuarantee {
    /// A read never returns a version older than one that its session wrote.
    READ_YOUR_WRITES,
    /// A read never returns a version older than one that its session read.
    MONOTONIC_READS,
    /// A write never creates a version older than one that its session wrote.
    MONOTONIC_WRITES,
    /// A write never creates a version older than one that its session read.
    WRITES_FOLLOW_READS;

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The name in a sentence.
    public String description() {
        return label().replace('_', ' ');
    }

    /// All names, for messages.
    public static String labels() {
        return Arrays.stream(values())
                .map(SessionGuarantee::label)
                .collect(Collectors.joining(", "));
    }

    /// The guarantee with this name; hyphens may replace underscores.
    public static Optional<SessionGuarantee> named(String label) {
        for (SessionGuarantee guarantee : values()) {
            if (guarantee.label().equals(label.replace('-', '_'))) {
                return Optional.of(guarantee);
            }
        }
        return Optional.empty();
    }
}

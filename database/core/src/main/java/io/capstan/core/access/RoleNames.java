package io.capstan.core.access;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The names that users and roles can have.
public final class RoleNames {
    /// The user that always exists, and may do everything.
    public static final String ROOT = "root";

    private static final Pattern VALID = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_.@-]{0,62}");
    private static final List<String> RESERVED = List.of("node", "public");

    private RoleNames() {}

    /// Why the name cannot be used; empty if it can.
    public static Optional<String> problem(String name) {
        if (RESERVED.contains(name))
            return Optional.of("the name '" + name + "' is reserved; choose another one");
        return VALID.matcher(name).matches()
                ? Optional.empty()
                : Optional.of(
                        "the name of a user or role starts with a letter, and has at most 63"
                                + " letters, digits, '_', '-', '.' or '@'");
    }
}

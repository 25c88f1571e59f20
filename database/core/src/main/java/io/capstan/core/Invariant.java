package io.capstan.core;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Checks conditions that must always hold. A broken invariant is a bug in Capstan, never a user's
/// mistake. It stops the actor that found it before the damage spreads. Checks stay on in
/// production; the message is built only when a check fails.
public final class Invariant {
    private Invariant() {}

    /// Throws [Violation] with the formatted message unless `holds`.
    public static void check(boolean holds, String message, @Nullable Object... values) {
        if (!holds) throw new Violation(String.format(Locale.ROOT, message, values));
    }

    /// Like [#check(boolean, String, Object...)] without boxing a number on the path where the
    /// check holds.
    public static void check(boolean holds, String message, long number) {
        if (!holds) throw new Violation(String.format(Locale.ROOT, message, number));
    }

    /// Like [#check(boolean, String, Object...)] without boxing two numbers on the path where the
    /// check holds.
    public static void check(boolean holds, String message, long first, long second) {
        if (!holds) throw new Violation(String.format(Locale.ROOT, message, first, second));
    }

    /// The exception to throw at a place that only a bug can reach.
    public static Violation violation(String message, Object... values) {
        return new Violation(String.format(Locale.ROOT, message, values));
    }

    /// Reports an invariant that did not hold. The host stops the actor and reports the failure;
    /// nobody else catches this exception.
    public static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Violation(String message) {
            super(message);
        }
    }
}

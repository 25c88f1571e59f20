package io.capstan.server.config;

import java.util.Optional;
import java.util.function.Function;

/// The value of a setting that nobody has set.
public sealed interface DefaultValue<T> {
    record Fixed<T>(T value) implements DefaultValue<T> {}

    /// No default: the setting is optional, or `start` requires it.
    record None<T>() implements DefaultValue<T> {}

    /// Derived from other settings, with a description in words; may be empty.
    record Derived<T>(String words, Function<Configuration, Optional<T>> from)
            implements DefaultValue<T> {}
}

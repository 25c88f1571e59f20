package io.capstan.server.config;

import java.util.List;

/// The result of loading a configuration.
public sealed interface ConfigResult {
    /// The configuration is valid.
    record Accepted(Configuration configuration) implements ConfigResult {}

    /// The configuration is invalid: all its errors, at least one, those of the file first and by
    /// line.
    record Refused(List<ConfigError> mistakes) implements ConfigResult {
        public Refused {
            mistakes = List.copyOf(mistakes);
        }
    }
}

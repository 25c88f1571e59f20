package io.capstan.server.config;

import java.util.List;
import java.util.Map;

/// Creates configurations for tests.
final class TestConfigs {
    private TestConfigs() {}

    /// The configuration of a file `node.conf` with these lines.
    static Configuration accepted(String... lines) {
        return accepted(ConfigLoader.read("node.conf", String.join("\n", lines)));
    }

    static Configuration accepted(ConfigResult verdict) {
        return switch (verdict) {
            case ConfigResult.Accepted(Configuration configuration) -> configuration;
            case ConfigResult.Refused(List<ConfigError> mistakes) ->
                    throw new AssertionError("refused: " + mistakes);
        };
    }

    /// The printed errors of a file with these lines.
    static List<String> errors(String... lines) {
        return errors(ConfigLoader.read("node.conf", String.join("\n", lines)));
    }

    static List<String> errors(ConfigResult verdict) {
        return switch (verdict) {
            case ConfigResult.Accepted _ -> List.of();
            case ConfigResult.Refused(List<ConfigError> mistakes) ->
                    mistakes.stream().map(ConfigError::toString).toList();
        };
    }

    static RawValue flag(Setting<?> setting, String value) {
        return new RawValue(setting.key(), value, new ConfigSource.Flag(setting.flag()));
    }

    static Map<String, String> environment(Setting<?> setting, String value) {
        return Map.of(setting.environmentVariable(), value);
    }
}

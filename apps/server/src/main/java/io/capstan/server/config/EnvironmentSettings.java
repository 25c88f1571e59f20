package io.capstan.server.config;

import io.capstan.core.consistency.Suggestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The settings from environment variables, one for each key: [Setting#environmentVariable].
///
/// An empty variable counts as unset. Unknown variables are ignored even if they have our prefix,
/// since orchestrators create such names for every service. A name that is very similar to one of
/// ours is reported as a misspelling.
record EnvironmentSettings(List<RawValue> given, List<ConfigError> mistakes) {
    EnvironmentSettings {
        given = List.copyOf(given);
        mistakes = List.copyOf(mistakes);
    }

    static EnvironmentSettings of(Map<String, String> environment) {
        Map<String, String> left = new TreeMap<>(environment);
        left.keySet().removeIf(name -> !name.startsWith(Setting.PREFIX));
        List<RawValue> given = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (Setting<?> setting : Schema.ALL) {
            String name = setting.environmentVariable();
            names.add(name.substring(Setting.PREFIX.length()));
            String value = left.remove(name);
            if (value != null && !value.isEmpty())
                given.add(
                        new RawValue(
                                setting.key(), value.strip(), new ConfigSource.Variable(name)));
        }
        List<ConfigError> mistakes = new ArrayList<>();
        for (String name : left.keySet()) misspelling(name, names).ifPresent(mistakes::add);
        return new EnvironmentSettings(given, mistakes);
    }

    private static Optional<ConfigError> misspelling(String name, List<String> names) {
        return Suggestion.closest(name.substring(Setting.PREFIX.length()), names)
                .map(near ->
                        new ConfigError(
                                new ConfigSource.Variable(name),
                                "there is no such setting; did you mean "
                                        + Setting.PREFIX
                                        + near
                                        + "?"));
    }
}

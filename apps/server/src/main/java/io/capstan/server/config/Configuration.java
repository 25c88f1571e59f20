package io.capstan.server.config;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.ParseResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The value of every setting, and where it comes from.
///
/// Invariant: each value is valid for its setting. Whether the values fit together is decided by
/// [ConfigResult].
public final class Configuration {
    private final Map<String, RawValue> given = new TreeMap<>();

    private Configuration() {}

    /// Of several values for one key the last one wins.
    static Configuration of(List<RawValue> valid) {
        Configuration made = new Configuration();
        for (RawValue one : valid) made.given.put(one.key(), one);
        return made;
    }

    Configuration withDefault(Setting<?> setting, String value) {
        Configuration more = of(List.copyOf(given.values()));
        more.given.putIfAbsent(
                setting.key(), new RawValue(setting.key(), value, new ConfigSource.Default()));
        return more;
    }

    /// The value, or the default; empty if there is neither.
    public <T> Optional<T> find(Setting<T> setting) {
        RawValue said = given.get(setting.key());
        if (said != null) return valid(setting, said);
        return switch (setting.defaultValue()) {
            case DefaultValue.Fixed<T>(T value) -> Optional.of(value);
            case DefaultValue.None<T> _ -> Optional.empty();
            case DefaultValue.Derived<T> derived -> derived.from().apply(this);
        };
    }

    private static <T> Optional<T> valid(Setting<T> setting, RawValue said) {
        return switch (setting.type().parse(said.value())) {
            case ParseResult.Value<T>(T value) -> Optional.of(value);
            case ParseResult.Invalid<T>(String message) -> {
                Invariant.check(false, "%s was not validated: %s", said, message);
                yield Optional.empty();
            }
        };
    }

    /// The value of a setting that always has one.
    public <T> T of(Setting<T> setting) {
        Optional<T> value = find(setting);
        Invariant.check(value.isPresent(), "%s has no value", setting.key());
        return value.orElseThrow();
    }

    /// The printed value; empty if there is none.
    public <T> Optional<String> text(Setting<T> setting) {
        return find(setting).map(setting.type()::print);
    }

    public ConfigSource source(Setting<?> setting) {
        RawValue said = given.get(setting.key());
        return said == null ? new ConfigSource.Default() : said.source();
    }

    /// `key = value (source)`, for messages.
    String describe(Setting<?> setting) {
        return setting.key() + " = " + text(setting).orElse("none") + " (" + source(setting) + ")";
    }
}

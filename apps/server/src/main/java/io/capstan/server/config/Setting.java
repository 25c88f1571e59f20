package io.capstan.server.config;

import java.util.Locale;

/// One setting of a node, read when the process starts.
///
/// - `key`: the name in a file: lower case, words joined by `_`, parts by `.`.
/// - `flag`: its own command-line flag; empty if it can only be set with `--set`.
/// - `clusterWide`: whether the cluster's guarantees require the same value on all nodes.
/// - `doc`: a description for people.
public record Setting<T>(
        String key,
        String flag,
        SettingType<T> type,
        DefaultValue<T> defaultValue,
        boolean clusterWide,
        String doc) {
    /// The prefix of all environment variables.
    static final String PREFIX = "CAPSTAN_";

    static <T> Setting<T> of(String key, SettingType<T> kind, T otherwise, String doc) {
        return new Setting<>(key, "", kind, new DefaultValue.Fixed<>(otherwise), false, doc);
    }

    static <T> Setting<T> of(
            String key, String flag, SettingType<T> kind, DefaultValue<T> otherwise, String doc) {
        return new Setting<>(key, flag, kind, otherwise, false, doc);
    }

    /// The same setting, required to be equal on all nodes.
    Setting<T> asClusterWide() {
        return new Setting<>(key, flag, type, defaultValue, true, doc);
    }

    /// Its environment variable, such as `CAPSTAN_LOG_SEGMENT_SIZE`.
    public String environmentVariable() {
        return PREFIX + key.replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /// The default in words, as shown in the documentation; empty if there is none.
    public String defaultText() {
        return switch (defaultValue) {
            case DefaultValue.Fixed<T>(T value) -> type.print(value);
            case DefaultValue.None<T> _ -> "";
            case DefaultValue.Derived<T> derived -> derived.words();
        };
    }

    /// The allowed values: the syntax and, if there is one, the range.
    public String allowedValues() {
        return type.range().isEmpty() ? type.syntax() : type.syntax() + ", " + type.range();
    }
}

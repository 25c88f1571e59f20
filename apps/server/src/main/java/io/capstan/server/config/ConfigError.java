package io.capstan.server.config;

/// An error in the configuration: where it is, and what is wrong.
public record ConfigError(ConfigSource where, String what) {
    /// An error in a value. The message names the setting, unless it comes from the setting's own
    /// flag.
    static ConfigError of(Setting<?> setting, RawValue given, String what) {
        boolean named = given.source().equals(new ConfigSource.Flag(setting.flag()));
        return new ConfigError(given.source(), named ? what : setting.key() + ": " + what);
    }

    @Override
    public String toString() {
        return where + ": " + what;
    }
}

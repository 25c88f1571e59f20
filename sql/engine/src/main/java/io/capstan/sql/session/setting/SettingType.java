package io.capstan.sql.session.setting;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.type.time.TimeZones;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The values that a setting accepts.
@FunctionalInterface
interface SettingType {
    SettingType ANY_TEXT = (_, value) -> value;
    SettingType BOOLEAN = SettingType::onOrOff;
    SettingType FIXED_BOOLEAN =
            (setting, value) ->
                    fixed(setting.initialValue()).normalize(setting, onOrOff(setting, value));
    SettingType DURATION = Amount.TIMEOUT;
    SettingType MEMORY = Amount.STATEMENT_MEMORY;
    SettingType CHUNK_THRESHOLD = Amount.CHUNK_THRESHOLD;
    SettingType STAGING_ROWS = Amount.STAGING_ROWS;
    SettingType ISOLATION =
            oneOf("serializable", "repeatable read", "read committed", "read uncommitted");
    SettingType ENCODING =
            (setting, value) -> {
                String name =
                        value.toUpperCase(Locale.ROOT)
                                .replaceFirst("^ISO[-_]?8859[-_]?(?=[1-4]$)", "LATIN")
                                .replaceFirst("^WINDOWS-?", "WIN");
                return name.matches("SQL_ASCII|LATIN[1-579]|WIN125[0-8]|WIN866|KOI8[RU]")
                        ? name
                        : fixed("'?(utf[-_]?8|unicode)'?").normalize(setting, value);
            };
    SettingType MONETARY =
            (setting, value) ->
                    value.matches("(?i)en_us.*")
                            ? value
                            : fixed("c|posix|c\\.utf-?8").normalize(setting, value);
    SettingType INTERVAL_STYLE = oneOf("postgres", "postgres_verbose", "sql_standard", "iso_8601");
    SettingType CONSISTENCY = (_, value) -> level(value).map(LevelChoice::toString).orElse("");

    /// The name of a user's configuration is looked up when it is used.
    SettingType SEARCH_CONFIGURATION =
            (_, value) ->
                    SearchObjects.CONFIGURATIONS.stream()
                                    .anyMatch(builtIn -> builtIn.name().equalsIgnoreCase(value))
                            ? "pg_catalog." + value.toLowerCase(Locale.ROOT)
                            : value;

    SettingType READ_ONLY =
            (setting, _) -> {
                throw setting.cannotChange();
            };

    SettingType FLOAT_DIGITS =
            (setting, value) -> {
                if (value.matches("[0-3]|-[1-9]|-1[0-5]")) return value;
                throw setting.invalid(value);
            };

    SettingType TIME_ZONE =
            (_, value) -> {
                ZoneId zone = TimeZones.parse(value);
                if (zone instanceof ZoneOffset offset && value.matches("[+-]?[\\d.]+"))
                    return posixName(offset);
                return zone.getId().equalsIgnoreCase(value) ? zone.getId() : value;
            };

    /// Returns the value as SHOW prints it, or throws if it is not accepted.
    String normalize(SettingDefinition setting, String value);

    /// Accepts only the initial value, in any spelling that the pattern matches.
    static SettingType fixed(String spellings) {
        return (setting, value) -> {
            if (value.toLowerCase(Locale.ROOT).matches(spellings)) return setting.initialValue();
            throw setting.unsupported(value);
        };
    }

    /// One of some words. If `isSwitch`, on and off also have their usual spellings.
    record Choice(List<String> words, boolean isSwitch) implements SettingType {
        @Override
        public String normalize(SettingDefinition setting, String value) {
            if (isSwitch && value.matches("(?i)true|false|yes|no|1|0"))
                return onOrOff(setting, value);
            return words.stream()
                    .filter(value::equalsIgnoreCase)
                    .findFirst()
                    .orElseThrow(() ->
                            setting.invalid(value)
                                    .withHint(
                                            "Available values: " + String.join(", ", words) + "."));
        }
    }

    static SettingType oneOf(String... choices) {
        return new Choice(List.of(choices), false);
    }

    static SettingType switchOr(String... choices) {
        return new Choice(Stream.concat(Stream.of(choices), Stream.of("on", "off")).toList(), true);
    }

    static Optional<LevelChoice> level(String value) {
        if (value.isEmpty()) return Optional.empty();
        return switch (LevelChoice.parse(value)) {
            case ParseResult.Value<LevelChoice>(LevelChoice level) -> Optional.of(level);
            case ParseResult.Invalid<LevelChoice>(String message) ->
                    throw Setting.CONSISTENCY.invalid(value).withDetail(message);
        };
    }

    /// A POSIX zone counts westwards, so 2.5 hours west of Greenwich is `<-02:30>+02:30`.
    private static String posixName(ZoneOffset offset) {
        if (offset.equals(ZoneOffset.UTC)) return "<+00>-00";
        String east = offset.getId().replaceFirst(":00$", "");
        return "<" + east + ">" + (east.startsWith("-") ? "+" : "-") + east.substring(1);
    }

    private static String onOrOff(SettingDefinition setting, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "tru", "tr", "t", "yes", "ye", "y", "1" -> "on";
            case "off", "of", "false", "fals", "fal", "fa", "f", "no", "n", "0" -> "off";
            default ->
                    throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "parameter \"%s\" requires a Boolean value",
                            setting.sqlName());
        };
    }
}

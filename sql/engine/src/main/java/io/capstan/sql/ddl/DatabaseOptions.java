package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.syntax.Option;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The options of CREATE DATABASE. Besides the owner, the locale and the template, those that ask
/// for what every database has anyway are accepted.
final class DatabaseOptions {
    private static final Pattern USUAL =
            Pattern.compile(
                    "encoding=(utf-?8|unicode)|locale_provider=(libc|icu|builtin)"
                            + "|(owner|template|locale|lc_collate|lc_ctype|icu_locale|collation_version)=.*|builtin_locale=c(\\.utf-?8)?"
                            + "|tablespace=pg_default|strategy=(wal_log|file_copy)"
                            + "|connection_limit=-1|allow_connections=(true|on)"
                            + "|is_template=(false|off)",
                    Pattern.CASE_INSENSITIVE);

    private DatabaseOptions() {}

    static void check(List<Option> options) {
        for (Option option : options) {
            String text = option.name() + "=" + option.value();
            if (option.value() != null && !USUAL.matcher(text).matches())
                throw SqlException.unsupported("CREATE DATABASE with " + text)
                        .at(option.position());
        }
    }

    static DatabaseLocale locale(List<Option> options) {
        Map<String, String> values = new TreeMap<>();
        for (Option option : options)
            if (option.value() != null) values.put(option.name(), option.value());
        String provider = values.getOrDefault("locale_provider", "libc");
        if (provider.equalsIgnoreCase("builtin")) return DatabaseLocale.CODE_POINTS;
        boolean isIcu = provider.equalsIgnoreCase("icu");
        String icu =
                values.getOrDefault("icu_locale", isIcu ? values.getOrDefault("locale", "") : "");
        if (isIcu && icu.isEmpty())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "ICU locale must be specified");
        if (!isIcu && !icu.isEmpty())
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "ICU_LOCALE needs LOCALE_PROVIDER = icu");
        DatabaseLocale usual = DatabaseLocale.CODE_POINTS;
        String sorting =
                values.getOrDefault(
                        "lc_collate", values.getOrDefault("locale", usual.sortLocale()));
        if (!isIcu && sorting.matches("(?i)c|posix|c\\.utf-?8")) return usual;
        return new DatabaseLocale(
                sorting,
                values.getOrDefault(
                        "lc_ctype", values.getOrDefault("locale", usual.characterLocale())),
                icu);
    }

    /// The keys of a template are in the order of its locale.
    static void requireLocale(List<Option> options, DatabaseLocale ofTemplate) {
        if (options.stream()
                        .anyMatch(option ->
                                option.name().matches("(icu_|builtin_)?locale|lc_collate")
                                        && option.value() != null)
                && !Objects.equals(locale(options).collation(), ofTemplate.collation()))
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "the new locale is incompatible with that of the template database")
                    .withHint("Leave the locale out, or use template0 as the template.");
    }
}

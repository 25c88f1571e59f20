package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Option;
import java.util.List;
import java.util.regex.Pattern;

/// The options of CREATE DATABASE. Those that ask for what every database has anyway are accepted.
final class DatabaseOptions {
    private static final Pattern USUAL =
            Pattern.compile(
                    "encoding=(utf-?8|unicode)|template=template[01]|locale_provider=libc"
                            + "|(locale|lc_collate|lc_ctype)=(c|posix|c\\.utf-?8)"
                            + "|tablespace=pg_default|strategy=(wal_log|file_copy)"
                            + "|connection_limit=-1|allow_connections=(true|on)"
                            + "|is_template=(false|off)",
                    Pattern.CASE_INSENSITIVE);

    private DatabaseOptions() {}

    static void check(List<Option> options) {
        for (Option option : options) {
            String text = option.name() + "=" + option.value();
            if (!option.name().equals("owner") && !USUAL.matcher(text).matches())
                throw refusal(option, text);
        }
    }

    /// Another locale would sort text in another order, so it is not accepted silently.
    private static SqlException refusal(Option option, String text) {
        SqlException error =
                SqlException.unsupported("CREATE DATABASE with " + text).at(option.position());
        return option.name().matches(".*locale.*|lc_.*")
                ? error.withHint(
                        "Text sorts by code point, as in the locale C.UTF-8. If that is acceptable,"
                                + " create the database without this option, and restore a dump"
                                + " into it without -C.")
                : error;
    }
}

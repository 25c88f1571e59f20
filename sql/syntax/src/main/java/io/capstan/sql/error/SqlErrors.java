package io.capstan.sql.error;

import java.util.Locale;

/// Builds errors whose message names several objects, from a template with `%s` for each.
public final class SqlErrors {
    private SqlErrors() {}

    public static SqlException of(SqlState state, String template, Object... values) {
        return new SqlException(state, format(template, values));
    }

    /// Fills in a template for a detail, hint or notice.
    public static String format(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }
}

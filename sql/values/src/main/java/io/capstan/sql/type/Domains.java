package io.capstan.sql.type;

import org.jspecify.annotations.Nullable;

/// Checks values against the domains in their type. Every way into a domain passes here: casts, and
/// the text and binary formats.
public final class Domains {
    private Domains() {}

    /// Returns the value. The fields of a row were checked when the row was built.
    public static <T extends @Nullable Object> T check(SqlType type, T value, TypeContext context) {
        DomainType domain = type.domain();
        if (domain == null) return value;
        if (!type.isArray()) {
            SqlType base = type.base();
            if (base.isArray()) check(base, value, context);
            context.checkDomain(type, value);
        } else if (value instanceof ArrayValue array) {
            SqlType element = type.element();
            for (Object each : array.elements()) check(element, each, context);
        }
        return value;
    }
}

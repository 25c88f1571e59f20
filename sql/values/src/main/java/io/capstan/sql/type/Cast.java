package io.capstan.sql.type;

import org.jspecify.annotations.Nullable;

/// Converts values of one type to another and fits them to its modifiers. See [Casts].
public final class Cast {
    private final Conversion conversion;
    private final SqlType target;
    private final boolean explicit;

    Cast(Conversion conversion, SqlType target, boolean explicit) {
        this.conversion = conversion;
        this.target = target;
        this.explicit = explicit;
    }

    public @Nullable Object apply(@Nullable Object value, TypeContext context) {
        if (value == null) return Domains.<@Nullable Object>check(target, null, context);
        if (Values.isLarge(value)) context.checkInterrupt();
        Object fitted =
                Typmods.apply(target, conversion.function().apply(value, context), explicit);
        return Domains.check(target, fitted, context);
    }

    /// Whether it needs the session for the constraints of a domain.
    public boolean checksDomain() {
        return target.domain() != null;
    }

    /// Whether it may cut characters off.
    public boolean isExplicit() {
        return explicit;
    }

    /// Whether every value stays the same object, with the same order and encodings.
    public boolean keepsValue() {
        return conversion.keepsValue() && target.typmod() < 0 && !checksDomain();
    }

    /// Whether the result is independent of the time zone, the time and the catalog.
    public boolean isImmutable() {
        return conversion.isImmutable();
    }
}

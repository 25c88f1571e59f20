package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.icu.IcuLocale;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The collation of a text type, and how an expression has got it. A type has none for the default
/// of a database that sorts by code point.
///
/// @param sqlName quoted, and with the schema unless it is built in
/// @param icu null if it orders by code points
/// @param isDeterministic whether texts are equal only if their characters are
public record Collation(
        int oid,
        String name,
        String sqlName,
        @Nullable IcuLocale icu,
        boolean isDeterministic,
        Derivation derivation) {
    public static final int DEFAULT_OID = 100;

    /// That of the type `name` in a database with a locale.
    public static final Collation OF_NAMES =
            new Collation(950, "C", "\"C\"", null, true, Derivation.IMPLICIT);

    /// Of two collations that meet in an expression, the one with the later constant wins.
    public enum Derivation {
        /// That of a column or a domain.
        IMPLICIT,
        /// Two different implicit ones have met; `name` has both. Such text cannot be compared.
        CONFLICT,
        /// Written with COLLATE.
        EXPLICIT
    }

    /// The collation of a result that is computed from values of these types; null for the default.
    public static @Nullable Collation common(List<SqlType> types) {
        Collation common = null;
        for (SqlType type : types) {
            Collation next = type.collation();
            if (next != null) common = common == null ? next : common.meet(next);
        }
        return common;
    }

    /// Whether the two types order text in the same way.
    public static boolean areAlike(SqlType one, SqlType other) {
        Collation first = one.collation();
        Collation second = other.collation();
        if (first == null || first.isByCodePoints())
            return second == null || second.isByCodePoints();
        return second != null
                && first.icu != null
                && first.icu.equals(second.icu)
                && first.isDeterministic == second.isDeterministic;
    }

    public Collation explicit() {
        return new Collation(oid, name, sqlName, icu, isDeterministic, Derivation.EXPLICIT);
    }

    /// What a column keeps of it.
    public @Nullable Collation ofColumn() {
        if (derivation != Derivation.EXPLICIT) return this;
        return oid == DEFAULT_OID && icu == null
                ? null
                : new Collation(oid, name, sqlName, icu, isDeterministic, Derivation.IMPLICIT);
    }

    public boolean isDefault() {
        return oid == DEFAULT_OID;
    }

    public boolean isByCodePoints() {
        return icu == null && !isConflict();
    }

    /// Whether texts are equal exactly if their characters are.
    public boolean hasPlainEquality() {
        return isDeterministic && !isConflict();
    }

    public boolean isConflict() {
        return derivation == Derivation.CONFLICT;
    }

    /// For a clause that sorts or groups.
    public SqlException mismatch() {
        return new SqlException(
                        SqlState.COLLATION_MISMATCH,
                        "collation mismatch between implicit collations " + name)
                .withHint(
                        "You can choose the collation by applying the COLLATE clause to one or both expressions.");
    }

    public static SqlException indeterminate(String message) {
        return new SqlException(SqlState.INDETERMINATE_COLLATION, message)
                .withHint("Use the COLLATE clause to set the collation explicitly.");
    }

    private Collation meet(Collation other) {
        if (derivation != other.derivation)
            return derivation.compareTo(other.derivation) > 0 ? this : other;
        if (oid == other.oid) return this;
        if (derivation == Derivation.IMPLICIT && (isDefault() || other.isDefault()))
            return isDefault() ? other : this;
        String both = '"' + name + "\" and \"" + other.name + '"';
        if (derivation == Derivation.EXPLICIT)
            throw new SqlException(
                    SqlState.COLLATION_MISMATCH,
                    "collation mismatch between explicit collations " + both);
        return new Collation(0, both, both, null, true, Derivation.CONFLICT);
    }
}

package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.Collation;
import org.jspecify.annotations.Nullable;

/// The locale that CREATE DATABASE has chosen. It never changes. A database that sorts by code
/// point has no such entry.
///
/// @param characterLocale the `LC_CTYPE` of the C library, which is only shown
/// @param icuLocale empty unless ICU is the provider; then `sortLocale` is only shown too
public record DatabaseLocale(String sortLocale, String characterLocale, String icuLocale)
        implements SchemaObject {
    public static final DatabaseLocale CODE_POINTS = new DatabaseLocale("C", "C.UTF-8", "");

    static final int TAG = 34;

    public static DatabaseLocale of(SqlCatalog catalog) {
        return catalog.object(DatabaseLocale.class, Collation.DEFAULT_OID).orElse(CODE_POINTS);
    }

    static DatabaseLocale read(WireReader in) {
        return new DatabaseLocale(in.text(), in.text(), in.text());
    }

    /// As in `pg_database`.
    public char provider() {
        return icuLocale.isEmpty() ? 'c' : 'i';
    }

    /// Null for the order of code points. Throws if there is no such locale.
    public @Nullable Collation collation() {
        if (equals(CODE_POINTS)) return null;
        String locale =
                icuLocale.isEmpty()
                        ? plainSortLocale()
                        : icuLocale.contains("@")
                                ? icuLocale
                                : icuLocale.replaceFirst("\\..*", "").replace('_', '-');
        Collation collation =
                new BuiltInCollation(oid(), "default", provider(), locale).collation();
        return collation.isByCodePoints() ? null : collation;
    }

    /// Windows also writes `en-US`, and the currency in `de_DE@euro` does not change the order.
    private String plainSortLocale() {
        return sortLocale.replace("@euro", "").replaceFirst("^([a-z]{2,3})-", "$1_");
    }

    @Override
    public int oid() {
        return Collation.DEFAULT_OID;
    }

    @Override
    public void write(WireWriter out) {
        out.text(sortLocale).text(characterLocale).text(icuLocale);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }
}

package io.capstan.sql.schema;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.icu.IcuLocale;

/// What CREATE COLLATION has made.
///
/// @param provider as in `pg_collation`
/// @param characterLocale the `LC_CTYPE` of the C library, which is only shown
public record CollationDefinition(
        int oid,
        int schemaOid,
        String name,
        char provider,
        String locale,
        String characterLocale,
        boolean isDeterministic)
        implements SchemaObject {
    static final int TAG = 23;

    static CollationDefinition read(int oid, WireReader in) {
        return new CollationDefinition(
                oid, in.varintAsInt(), in.text(), (char) in.u8(), in.text(), in.text(), in.bool());
    }

    /// The collation of a column. It is stored whole, since its keys depend on nothing else.
    static void writeUse(WireWriter out, Collation collation) {
        IcuLocale icu = collation.icu();
        out.varint(collation.oid())
                .text(collation.name())
                .u8(icu == null ? 0 : IcuLocale.KEY_VERSION);
        if (icu != null) out.text(icu.tag()).bool(collation.isDeterministic());
    }

    static Collation readUse(WireReader in) {
        int oid = in.varintAsInt();
        String name = in.text();
        int version = in.u8();
        if (version != 0 && version != IcuLocale.KEY_VERSION)
            throw new MalformedDataException(
                    "collation " + name + " has the unknown version " + version);
        return new Collation(
                oid,
                name,
                '"' + name + '"',
                version == 0 ? null : new IcuLocale(in.text()),
                version == 0 || in.bool(),
                Collation.Derivation.IMPLICIT);
    }

    @Override
    public void write(WireWriter out) {
        out.varint(schemaOid)
                .text(name)
                .u8(provider)
                .text(locale)
                .text(characterLocale)
                .bool(isDeterministic);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.COLLATION;
    }

    @Override
    public CollationDefinition renamed(int newSchemaOid, String newName) {
        return new CollationDefinition(
                oid, newSchemaOid, newName, provider, locale, characterLocale, isDeterministic);
    }

    Collation collation(String schema) {
        return new Collation(
                oid,
                name,
                Identifiers.quote(schema) + "." + Identifiers.quote(name),
                BuiltInCollation.rules(provider, locale),
                isDeterministic,
                Collation.Derivation.IMPLICIT);
    }
}

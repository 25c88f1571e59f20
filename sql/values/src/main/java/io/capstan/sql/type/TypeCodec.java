package io.capstan.sql.type;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the types in the programs of scans, which have no records.
public enum TypeCodec implements Codec<SqlType> {
    INSTANCE;

    public static boolean supports(SqlType type) {
        TypeKind kind = type.withoutDomains().kind();
        return type.scalar().representation() != Representation.COLLATED
                && (kind != TypeKind.JSONB || type.collation() == null)
                && kind != TypeKind.RECORD
                && kind != TypeKind.ARRAY_DOMAIN;
    }

    @Override
    public void write(SqlType type, WireWriter out) {
        SqlType plain = type.withoutDefinition();
        out.varint(plain.oid()).varint(plain.typmod() + 1L);
    }

    @Override
    public SqlType read(WireReader in) {
        long oid = in.varint();
        int typmod = in.varintAsInt() - 1;
        return SqlType.byOid(oid)
                .filter(type -> supports(type) && Typmods.isHarmless(type.kind(), typmod))
                .orElseThrow(() ->
                        new MalformedDataException(
                                "there is no type " + oid + " with the modifier " + typmod))
                .withTypmod(typmod);
    }
}

package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.vector.Centres;

/// The centres of the lists in one storage of a vector index. Storage without such an entry has one
/// list.
///
/// Invariant: it commits together with the storage's first use, and stays as it is for as long as
/// the table has that storage. So whoever knows the index computes the same key for a row.
///
/// @param oid the storage id, which comes from the same counter as oids
/// @param parentOid that of the table
public record VectorCentres(int oid, int parentOid, Centres centres) implements SchemaObject {
    static final int TAG = 84;

    static VectorCentres read(int oid, WireReader in) {
        return new VectorCentres(oid, in.varintAsInt(), new Centres(in.bytes().compact()));
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid).bytes(centres.stored());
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

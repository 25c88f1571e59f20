package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;

/// The stored marker of a relation or type that has more parts in one session's catalog, because
/// they use that session's temporary objects. It counts only while the session holds the lock with
/// the marker's oid. See [TemporaryDependents].
///
/// @param parentOid 0 for a materialized view that only the session has
/// @param storageIds the storage that the stored catalog lacks, and that the cleaner must keep
/// @param usedOids the stored entries that the parts use, and that other sessions must not change
public record TemporaryParts(
        int oid,
        int parentOid,
        boolean hasColumns,
        boolean hasPolicies,
        List<Integer> storageIds,
        List<Integer> usedOids)
        implements SchemaObject {
    static final int TAG = 51;

    public static List<TemporaryParts> of(SqlCatalog catalog, int parentOid) {
        return catalog.hasTemporaryParts()
                ? catalog.childrenOf(TemporaryParts.class, parentOid)
                : List.of();
    }

    static TemporaryParts read(int oid, WireReader in) {
        return new TemporaryParts(
                oid,
                in.varintAsInt(),
                in.bool(),
                in.bool(),
                FieldCodec.readList(in, WireReader::varintAsInt),
                FieldCodec.readList(in, WireReader::varintAsInt));
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid).bool(hasColumns).bool(hasPolicies);
        FieldCodec.writeList(out, storageIds, (_, id) -> out.varint(id));
        FieldCodec.writeList(out, usedOids, (_, used) -> out.varint(used));
    }

    public TemporaryParts withOid(int newOid) {
        return new TemporaryParts(newOid, parentOid, hasColumns, hasPolicies, storageIds, usedOids);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }

    @Override
    public boolean concernsWriters() {
        return true;
    }
}

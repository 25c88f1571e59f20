package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;

/// Whether the policies of a table apply, and whether they do to its owner too.
public record RowSecurity(int oid, int parentOid, boolean isEnabled, boolean isForced)
        implements SchemaObject {
    static final int TAG = 58;

    /// With the oid 0 if the catalog has none.
    public static RowSecurity of(SqlCatalog catalog, int tableOid) {
        List<RowSecurity> found = catalog.childrenOf(RowSecurity.class, tableOid);
        return found.isEmpty() ? new RowSecurity(0, tableOid, false, false) : found.getFirst();
    }

    static RowSecurity read(int oid, WireReader in) {
        return new RowSecurity(oid, in.varintAsInt(), in.bool(), in.bool());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid).bool(isEnabled).bool(isForced);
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

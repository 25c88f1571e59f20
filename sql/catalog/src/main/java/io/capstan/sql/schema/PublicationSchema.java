package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;

/// A schema whose tables a [Publication] has: a row of `pg_publication_namespace`. It goes with
/// either of them.
public record PublicationSchema(int oid, int publicationOid, int publishedOid)
        implements SchemaObject {
    static final int TAG = 83;

    static PublicationSchema read(int oid, WireReader in) {
        return new PublicationSchema(oid, in.varintAsInt(), in.varintAsInt());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(publicationOid).varint(publishedOid);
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
    public int parentOid() {
        return publicationOid;
    }

    @Override
    public List<Dependency> dependencies() {
        return List.of(new Dependency(publishedOid, 0, Strength.AUTOMATIC));
    }
}

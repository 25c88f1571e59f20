package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;
import java.util.Optional;

/// An extension that CREATE EXTENSION has named. What it offers is built in; the entry is there for
/// dumps and for tools that read `pg_extension`.
public record InstalledExtension(int oid, int schemaOid, String name, String version)
        implements SchemaObject {
    static final int TAG = 80;

    public static Optional<InstalledExtension> offering(String member, SqlCatalog catalog) {
        return catalog.objects(InstalledExtension.class).stream()
                .filter(installed ->
                        Extension.named(installed.name)
                                .filter(extension -> extension.offers(member))
                                .isPresent())
                .findFirst();
    }

    static InstalledExtension read(int oid, WireReader in) {
        return new InstalledExtension(oid, in.varintAsInt(), in.text(), in.text());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(schemaOid).text(name).text(version);
    }

    @Override
    public List<Integer> partOids() {
        return name.equals(Extension.UNACCENT.sqlName())
                ? List.of(SearchDictionary.UNACCENT_OID)
                : List.of();
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.EXTENSION;
    }

    @Override
    public InstalledExtension renamed(int newSchemaOid, String newName) {
        return new InstalledExtension(oid, newSchemaOid, newName, version);
    }
}

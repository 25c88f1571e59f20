package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;

/// A dictionary of text search: a template with options.
///
/// @param options as `pg_ts_dict` shows them; empty if there are none
public record SearchDictionary(int oid, int schemaOid, String name, int templateOid, String options)
        implements SchemaObject {
    /// The dictionary of the extension `unaccent`, which counts as a part of that.
    public static final int UNACCENT_OID = 13211;

    static final int TAG = 70;

    static SearchDictionary read(int oid, WireReader in) {
        return new SearchDictionary(oid, in.varintAsInt(), in.text(), in.varintAsInt(), in.text());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(schemaOid).text(name).varint(templateOid).text(options);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.TEXT_SEARCH_DICTIONARY;
    }

    @Override
    public SearchDictionary renamed(int newSchemaOid, String newName) {
        return new SearchDictionary(oid, newSchemaOid, newName, templateOid, options);
    }
}

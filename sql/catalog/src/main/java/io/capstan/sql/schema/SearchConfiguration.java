package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A configuration of text search. Its parser is always the default one.
///
/// @param mappings by kind of token, and for each in the order in which the dictionaries are asked
public record SearchConfiguration(int oid, int schemaOid, String name, List<Mapping> mappings)
        implements SchemaObject {
    static final int TAG = 71;

    /// One dictionary for the tokens with this number.
    public record Mapping(int token, int dictionaryOid) {}

    public SearchConfiguration {
        mappings = mappings.stream().sorted(Comparator.comparingInt(Mapping::token)).toList();
    }

    static SearchConfiguration read(int oid, WireReader in) {
        int schemaOid = in.varintAsInt();
        String name = in.text();
        var mappings = new ArrayList<Mapping>();
        for (int count = in.count(); count > 0; count--)
            mappings.add(new Mapping(in.u8(), in.varintAsInt()));
        return new SearchConfiguration(oid, schemaOid, name, mappings);
    }

    @Override
    public void write(WireWriter out) {
        out.varint(schemaOid).text(name).varint(mappings.size());
        for (Mapping mapping : mappings) out.u8(mapping.token()).varint(mapping.dictionaryOid());
    }

    public List<Integer> dictionaries(int token) {
        return mappings.stream()
                .filter(mapping -> mapping.token() == token)
                .map(Mapping::dictionaryOid)
                .toList();
    }

    @Override
    public List<Dependency> dependencies() {
        return mappings.stream()
                .map(Mapping::dictionaryOid)
                .filter(dictionary ->
                        dictionary >= SqlCatalog.FIRST_USER_OID
                                || dictionary == SearchDictionary.UNACCENT_OID)
                .distinct()
                .map(Dependency::on)
                .toList();
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.TEXT_SEARCH_CONFIGURATION;
    }

    @Override
    public SearchConfiguration renamed(int newSchemaOid, String newName) {
        return new SearchConfiguration(oid, newSchemaOid, newName, mappings);
    }
}

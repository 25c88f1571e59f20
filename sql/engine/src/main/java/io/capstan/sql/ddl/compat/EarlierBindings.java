package io.capstan.sql.ddl.compat;

import io.capstan.sql.relation.Bindings;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SchemaPath;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import java.util.List;
import java.util.stream.Stream;

/// Finds bindings for a text from before cluster version 14, in the catalog `before` a change.
public record EarlierBindings(CatalogNamespace before) {
    /// The narrowest bindings with which the text calls what it has called so far.
    public Bindings of(StoredText text) {
        if (text.bindings().areRecorded()) return text.bindings();
        SqlCatalog catalog = before.catalog();
        TextMeaning meaning = TextMeaning.of(text, before);
        List<Integer> used = meaning.binder().usedObjects();
        Stream<String> schemas =
                used.stream()
                        .flatMap(oid -> catalog.object(SchemaObject.class, oid).stream())
                        .map(object -> catalog.schema(object.schemaOid()).name());
        Bindings withPath =
                new Bindings(
                        SchemaPath.oids(
                                catalog,
                                Stream.concat(Stream.of(SchemaDefinition.PUBLIC.name()), schemas)
                                        .distinct()
                                        .toList()),
                        used,
                        true);
        return Stream.of(
                        new Bindings(SchemaPath.oids(catalog, List.of()), used, true),
                        withPath,
                        withPath.asWritten())
                .filter(each -> TextMeaning.of(text.with(each), before).callsSameAs(meaning))
                .findFirst()
                .orElse(Bindings.NONE);
    }
}

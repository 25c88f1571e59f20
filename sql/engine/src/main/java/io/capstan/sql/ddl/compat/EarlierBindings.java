package io.capstan.sql.ddl.compat;

import io.capstan.core.format.Feature;
import io.capstan.sql.ddl.NewTexts;
import io.capstan.sql.ddl.SchemaEdit;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SchemaPath;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Finds bindings for a text from before cluster version 14, in the catalog `before` a change.
public record EarlierBindings(SchemaEdit edit, CatalogNamespace before) {
    /// Without bindings, only the words of the text tell.
    public static boolean mayCall(StoredText text, SchemaObject callee) {
        return callee instanceof OperatorDefinition
                || text.sql()
                        .toLowerCase(Locale.ROOT)
                        .contains(callee.name().replace("\"", "\"\"").toLowerCase(Locale.ROOT));
    }

    /// Stores the bindings of the object's `old` texts, if this edit may.
    public void record(int oid, List<StoredText> old) {
        if (SchemaDefinition.isTemporary(oid) != edit.database().temporary().areBeingEdited()
                || !edit.allows(Feature.NAME_BINDINGS)) return;
        var found = old.stream().map(this::of).iterator();
        Map<ObjectProperty, Bindings> properties = new EnumMap<>(ObjectProperty.class);
        edit.putUnchecked(
                StoredText.map(
                        edit.catalog().entry(oid).orElseThrow(),
                        edit.catalog(),
                        text -> {
                            Bindings bindings = found.next();
                            text.place()
                                    .property()
                                    .ifPresent(property ->
                                            properties.merge(property, bindings, Bindings::and));
                            return text.content().with(bindings);
                        }));
        properties.forEach(
                (property, bindings) -> new NewTexts(edit).record(property, oid, bindings));
    }

    /// The narrowest bindings with which the text calls what it has called so far.
    private Bindings of(StoredText text) {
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

package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.binder.ExplicitViewText;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SchemaPath;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import java.util.List;

/// Gives the texts of new definitions their stored form, with [Bindings] from cluster version 14
/// on.
public record NewTexts(SchemaEdit edit) {
    /// For printed text in which this session's binder has chosen `usedObjects`.
    Bindings bindings(List<Integer> usedObjects) {
        return edit.allows(Feature.NAME_BINDINGS) ? inSession(usedObjects) : Bindings.NONE;
    }

    private Bindings inSession(List<Integer> objects) {
        List<String> path = edit.context().names().existingSearchPath();
        return new Bindings(SchemaPath.oids(edit.catalog(), path), objects, true)
                .withDistinctDomains();
    }

    StoredExpression expression(String printed, List<Integer> columns, List<Integer> usedObjects) {
        try {
            var _ =
                    Parser.parseExpression(
                            printed); // It has more parentheses, so it may be too deep.
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
        return new StoredExpression(withFullLiterals(printed), columns, bindings(usedObjects));
    }

    String withFullLiterals(String printed) {
        return NameLiterals.qualified(printed, edit.context().names());
    }

    /// The caller has the right to change the text, or leaves its meaning as it is.
    public void record(ObjectProperty property, int ownerOid, Bindings bindings) {
        List<ObjectComment> old = property.entries(edit.catalog(), ownerOid);
        if (bindings.areRecorded())
            edit.putUnchecked(
                    property.entry(
                            old.isEmpty() ? edit.newId() : old.getFirst().oid(),
                            ownerOid,
                            bindings.numbers().stream().map(String::valueOf).toList()));
        else old.forEach(entry -> edit.remove(entry.oid()));
    }

    /// Fixes the meaning of a new view, for whose query the binder has chosen `usedObjects`. A
    /// query that uses any is printed with full names, if it can be.
    void bindView(int oid, List<Integer> usedObjects) {
        Bindings bindings = inSession(usedObjects).asWritten();
        ViewDefinition view = edit.catalog().storedQuery(oid).orElseThrow();
        if (!bindings.objects().isEmpty() || view.sql().contains("'::regclass")) {
            record(ObjectProperty.BINDINGS, oid, bindings);
            CatalogNamespace names = edit.context().names();

            ViewDefinition printed =
                    ExplicitViewText.qualified(
                                    names.view(view), view.sql(), names, relation -> relation)
                            .map(this::withFullLiterals)
                            .map(view::withSql)
                            .orElse(null);
            if (printed != null && Views.isValid(printed, names)) {
                edit.putUnchecked(printed);
                // The printed text also names the types of literals.
                StoredText text =
                        StoredText.queryOf(printed, edit.catalog()).with(inSession(usedObjects));
                bindings = inSession(TextMeaning.of(text, names).binder().usedObjects());
            }
        }
        record(
                ObjectProperty.BINDINGS,
                oid,
                edit.allows(Feature.NAME_BINDINGS) ? bindings : Bindings.NONE);
    }
}

package io.capstan.sql.ddl;

import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TypeUses;
import io.capstan.sql.binder.compat.EarlierViews;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TextMeaning;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Keeps stored SQL in step with the types that it names. Views, defaults, checks and indexes are
/// stored as text, so a new name for a type, its schema or an enum's label changes their text.
/// Binding the text in the old catalog shows where.
record TypeMentions(SchemaEdit edit, CatalogNamespace before, boolean isNewText) {
    TypeMentions(SchemaEdit edit, CatalogNamespace before) {
        this(edit, before, false);
    }

    /// The query of a new view, in which every user's type has its schema, and every date and time
    /// a spelling that all sessions read alike.
    static String qualified(SchemaEdit edit, String query) {
        CatalogNamespace names = edit.context().names();
        StatementBinder binder = StatementBinder.forDefinitions(names).withoutPolicies();
        var text = new QueryText(query);
        var _ = binder.query(text.parse());
        return new TypeMentions(edit, names, true).rewritten(query, text, binder.typeUses());
    }

    /// Called after the statement has made all its edits.
    void update() {
        List<CatalogEntry> changed =
                edit.catalog()
                        .changesSince(before.catalog())
                        .withAffected()
                        .earlier(CatalogEntry.class);
        List<CatalogEntry> renamed = changed.stream().filter(this::isSpelledDifferently).toList();
        Collection<CatalogEntry> users =
                changed.stream().anyMatch(this::hasOtherFields)
                        ? before.catalog().entries()
                        : NameUpdates.possibleUsers(renamed, before.catalog());
        for (CatalogEntry old : users) {
            CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
            if (now == null) continue;
            CatalogEntry updated = StoredText.map(now, edit.catalog(), this::updated);
            if (!updated.equals(now)) edit.putUnchecked(updated);
        }
        // Policies and triggers follow renamed columns later.
        for (CatalogEntry entry :
                edit.catalog()
                        .among(CatalogEntry.class, users.stream().map(CatalogEntry::oid).toList()))
            if (!(entry instanceof RowPolicy || entry instanceof TriggerDefinition))
                requireStillValid(entry);
    }

    private boolean isSpelledDifferently(CatalogEntry old) {
        CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
        if (old instanceof EnumDefinition was
                && now instanceof EnumDefinition is
                && was.labels().size() == is.labels().size()
                && !was.labels().equals(is.labels())) return true;
        return now != null && !nameOf(before.catalog(), old).equals(nameOf(edit.catalog(), now));
    }

    private static List<Object> nameOf(SqlCatalog catalog, CatalogEntry entry) {
        return switch (entry) {
            case TypeDefinition type -> List.of(catalog.entry(type.schemaOid()), type.name());
            case CollationDefinition collation ->
                    List.of(catalog.entry(collation.schemaOid()), collation.name());
            case RelationDefinition relation ->
                    List.of(catalog.entry(relation.schemaOid()), relation.name());
            default -> List.of();
        };
    }

    /// A table's row type counts only if another definition stores it.
    private boolean hasOtherFields(CatalogEntry old) {
        CatalogEntry now = edit.catalog().entry(old.oid()).orElse(null);
        if (now == null || fieldNames(now).equals(fieldNames(old))) return false;
        return old instanceof CompositeDefinition
                || edit.catalog().usersOfRowType(old.oid()).stream()
                        .filter(entry -> !(entry instanceof ViewDefinition))
                        .flatMap(entry ->
                                entry instanceof DomainDefinition domain
                                        ? Stream.of(domain.base())
                                        : CatalogTypes.columnsOf(entry).stream()
                                                .map(TableColumn::type))
                        .anyMatch(type -> type.relationOid() == old.oid());
    }

    private static List<String> fieldNames(CatalogEntry entry) {
        return CatalogTypes.columnsOf(entry).stream().map(TableColumn::name).toList();
    }

    /// A field that stored SQL selects can be neither dropped nor renamed.
    private void requireStillValid(CatalogEntry entry) {
        CatalogNamespace names = edit.context().names();
        for (StoredText text : StoredText.in(entry, edit.catalog())) {
            SqlException error = TextMeaning.of(text, names).error();
            if (error == null || error.state() != SqlState.UNDEFINED_COLUMN) continue;
            throw SqlErrors.of(
                            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop or rename a field that %s depends on",
                            names.descriptions().of(entry))
                    .withDetail(error.getMessage());
        }
    }

    private StoredExpression updated(StoredText text) {
        TextMeaning meaning = TextMeaning.of(text, before);
        return meaning.error() != null
                ? text.content()
                : text.content()
                        .mapSql(sql ->
                                rewritten(sql, meaning.source(), meaning.binder().typeUses()));
    }

    private String rewritten(String sql, QueryText text, TypeUses uses) {
        List<TypeUses.Literal> times = isNewText ? uses.times() : EarlierViews.fixedTimes(uses);
        if (uses.names().isEmpty()
                && uses.collations().isEmpty()
                && uses.literals().isEmpty()
                && times.isEmpty()
                && uses.rows().isEmpty()) return sql;
        CatalogTypes types = edit.catalog().types();
        // The binder may also have read other texts, such as policies, with positions of their own.
        for (TypeUses.Named named : uses.names()) {
            if (text.hasAt(
                    named.name().position(),
                    Objects.requireNonNullElse(named.name().schema(), named.name().name())))
                text.replaceQualifiedName(
                        named.name().position(),
                        types.current(named.type()).withoutTypmod().format());
        }
        uses.collations()
                .forEach((name, oid) ->
                        types.collation(oid)
                                .filter(_ ->
                                        text.hasAt(
                                                name.position(),
                                                Objects.requireNonNullElse(
                                                        name.schema(), name.name())))
                                .ifPresent(collation ->
                                        text.replaceQualifiedName(
                                                name.position(), collation.sqlName())));
        for (TypeUses.Literal literal : uses.literals()) {
            SqlType type = types.current(literal.type());
            Object value =
                    Objects.requireNonNull(
                            CatalogTypes.carriedOver(literal.value(), literal.type(), type));
            String spelling = TextFormat.format(type, value, TypeContext.UTC);
            if (text.hasAt(literal.position(), literal.text())
                    && !spelling.equals(
                            TextFormat.format(literal.type(), literal.value(), TypeContext.UTC)))
                text.replaceName(literal.position(), Identifiers.quoteLiteral(spelling));
        }
        for (TypeUses.Literal time : times) {
            if (text.hasAt(time.position(), time.text()))
                text.replaceName(
                        time.position(),
                        Identifiers.quoteLiteral(
                                TextFormat.format(time.type(), time.value(), TypeContext.UTC)));
        }
        // A constructor comes before those that it contains.
        for (int position : new ArrayList<>(uses.rows().keySet()).reversed()) {
            SqlType old = Objects.requireNonNull(uses.rows().get(position));
            if (old.definition() instanceof CompositeType was
                    && types.current(old).definition() instanceof CompositeType now
                    && !was.numbers().equals(now.numbers()))
                text.replaceItems(
                        position,
                        was.numbers().stream().map(now.numbers()::contains).toList(),
                        (int)
                                now.numbers().stream()
                                        .filter(number -> !was.numbers().contains(number))
                                        .count());
        }
        return text.edited();
    }
}

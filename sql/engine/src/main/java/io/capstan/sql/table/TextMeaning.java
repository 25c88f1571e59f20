package io.capstan.sql.table;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.StatisticsObject;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of binding a [StoredText] in some catalog. A text that no longer binds must not block
/// a schema change, so its error is a value, and the binder has what came before the error.
public record TextMeaning(StatementBinder binder, QueryText source, @Nullable SqlException error) {
    public static TextMeaning of(StoredText text, CatalogNamespace names) {
        StatementBinder binder = StandardBody.binder(namesIn(text, names));
        var source = new QueryText(text.sql());
        try {
            var _ = bind(text, source, binder, names);
            return new TextMeaning(binder, source, null);
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            return new TextMeaning(binder, source, error);
        }
    }

    /// Whether every text of an entry is valid.
    public static boolean allBind(int oid, CatalogNamespace names) {
        return StoredText.in(names.catalog().entry(oid).orElseThrow(), names.catalog()).stream()
                .allMatch(text -> of(text, names).error() == null);
    }

    /// The oids of the objects on which the text depends.
    public static List<Integer> objectsOf(StoredText text, CatalogNamespace names) {
        Bindings bindings = text.bindings();
        return (bindings.areRecorded()
                        ? bindings
                        : bindings.with(of(text, names).binder.usedObjects()))
                .objects();
    }

    /// The oid of the routine or operator for each call of a user's.
    public List<Integer> callees() {
        return binder.typeUses().callees();
    }

    public boolean callsSameAs(TextMeaning other) {
        return error == null && callees().equals(other.callees());
    }

    public static Namespace namesIn(StoredText text, CatalogNamespace names) {
        if (text.place() == StoredText.Place.QUERY)
            return ViewNamespace.of(
                    names,
                    names.catalog().storedQuery(text.ownerOid()).orElseThrow(),
                    text.bindings());
        boolean isPolicy = names.catalog().object(RowPolicy.class, text.ownerOid()).isPresent();
        return (isPolicy ? new PolicyNamespace(names.withoutSearchPath(), Need.IN_POLICY) : names)
                .forStoredText(text.bindings());
    }

    private static Object bind(
            StoredText text, QueryText source, StatementBinder binder, CatalogNamespace names) {
        CatalogEntry owner = names.catalog().entry(text.ownerOid()).orElseThrow();
        if (text.place() == StoredText.Place.BODY)
            return new StandardBody((RoutineDefinition) owner).bind(binder, source);
        if (text.place() == StoredText.Place.QUERY) {
            Relation view = relation(owner.oid(), names);
            return binder.viewQuery(
                    new View(
                            view.schema(),
                            view.name(),
                            view.oid(),
                            view.columns(),
                            source.parse()));
        }
        return scope(owner, binder, names).value(Parser.parseExpression(text.sql()), Clause.POLICY);
    }

    private static RowScope scope(
            CatalogEntry owner, StatementBinder binder, CatalogNamespace names) {
        return switch (owner) {
            case TableDefinition table ->
                    binder.scope(table.name(), (BaseTable) names.relation(table));
            case RowPolicy policy ->
                    scope(names.catalog().table(policy.parentOid()), binder, names);
            case StatisticsObject statistics ->
                    scope(names.catalog().table(statistics.tableOid()), binder, names);
            case PublicationTable member ->
                    scope(names.catalog().table(member.tableOid()), binder, names);
            case DomainDefinition domain ->
                    binder.scope(domain.name(), List.of(new Column("value", domain.base(), 1)));
            case TriggerDefinition trigger -> {
                Relation rows = relation(trigger.relationOid(), names);
                yield binder.emptyScope().andQualified("old", rows).andQualified("new", rows);
            }
            default -> binder.emptyScope();
        };
    }

    private static Relation relation(int oid, CatalogNamespace names) {
        return names.relation(names.catalog().object(RelationDefinition.class, oid).orElseThrow());
    }
}

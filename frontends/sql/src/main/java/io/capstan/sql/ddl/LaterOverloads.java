package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StandardBody;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.ObjectDescriptions;
import io.capstan.sql.table.ObjectUses;
import io.capstan.sql.table.write.DomainConstraints;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Refuses a routine or operator that would take over calls in a stored expression, or make them
/// ambiguous. The text has schemas and casts, so that takes a polymorphic parameter or a default.
record LaterOverloads(CatalogNamespace before, CatalogNamespace after) {
    /// Called after the statement has made all its edits.
    void check() {
        for (SchemaObject object : after.catalog().objects())
            if ((object instanceof RoutineDefinition || object instanceof OperatorDefinition)
                    && !object.equals(before.catalog().entry(object.oid()).orElse(null)))
                check(object);
    }

    private void check(SchemaObject added) {
        List<Integer> others =
                after.catalog().named(SchemaObject.class, added.schemaOid(), added.name()).stream()
                        .map(SchemaObject::oid)
                        .filter(oid -> oid != added.oid())
                        .toList();
        if (others.isEmpty()) return;
        List<ObjectUse> old =
                ObjectUses.in(before).stream()
                        .filter(use -> others.contains(use.usedOid()))
                        .toList();
        List<ObjectUse> now = old.isEmpty() ? old : ObjectUses.in(after);
        for (ObjectUse use : old) if (!now.contains(use)) refuse(added, use.relationOid());
        for (SchemaObject user : after.catalog().objects()) {
            List<Integer> needed =
                    user.dependencies().stream()
                            .map(SchemaObject.Dependency::oid)
                            .filter(others::contains)
                            .toList();
            if (!needed.isEmpty()
                    && user.equals(before.catalog().entry(user.oid()).orElse(null))
                    && usedBy(user, before).containsAll(needed)
                    && !usedBy(user, after).containsAll(needed)) refuse(added, user.oid());
        }
    }

    private static List<Integer> usedBy(SchemaObject object, CatalogNamespace names) {
        StatementBinder binder = StandardBody.binder(names.forStoredText());
        try {
            switch (object) {
                case RowPolicy policy -> {
                    var table =
                            (BaseTable) names.relation(names.catalog().table(policy.parentOid()));
                    bind(binder.scope(table.name(), table), policy.using());
                    bind(binder.scope(table.name(), table), policy.check());
                }
                case DomainDefinition domain ->
                        domain.checks()
                                .forEach(check ->
                                        bind(
                                                DomainConstraints.scope(binder, domain),
                                                check.condition().sql()));
                default ->
                        StandardBody.of(object)
                                .ifPresent(body -> {
                                    var _ =
                                            body.bind(
                                                    binder,
                                                    new QueryText(body.routine().body().text()));
                                });
            }
            return binder.usedObjects();
        } catch (SqlException _) {
            names.typeContext().checkInterrupt();
            return List.of();
        }
    }

    private static void bind(RowScope scope, @Nullable String condition) {
        if (condition == null) return;
        var _ = scope.condition(Parser.parseExpression(condition), Clause.POLICY);
    }

    private void refuse(SchemaObject added, int userOid) {
        CatalogEntry user = after.catalog().entry(userOid).orElse(null);
        if (user == null) return;
        throw SqlException.unsupported(
                        "an overload of "
                                + added.name()
                                + " that changes a call in "
                                + new ObjectDescriptions(after).of(user))
                .withHint(
                        "Choose another name, or drop what has the call and create it again afterwards.");
    }
}

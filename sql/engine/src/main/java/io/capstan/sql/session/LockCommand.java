package io.capstan.sql.session;

import io.capstan.core.access.Privilege;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sql.table.CatalogNamespace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// LOCK TABLE: finds the relations, with those behind views, and checks that they may be locked.
record LockCommand(SessionContext context, Command.Lock lock) {
    void run() {

        Map<Integer, RelationDefinition> relations = new LinkedHashMap<>();
        for (QualifiedName name : lock.tables()) {
            RelationDefinition found = find(name);
            add(found, 0, relations);
            if (!name.only()) addDescendants(found, relations);
        }
        List<RelationDefinition> all = List.copyOf(relations.values());
        context.transaction().protection().lockExplicitly(all, lock.mode(), lock.waits());
        context.statement().beforeCommand();
        context.transaction().protection().enforce(all, lock.mode());
    }

    private RelationDefinition find(QualifiedName name) {
        RelationDefinition found = context.names().find(name).orElse(null);
        if (found != null && canLock(found)) return found;
        if (found == null && context.names().findIndex(name).isEmpty())
            throw CatalogNamespace.undefinedRelation(name);
        throw SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "cannot lock relation \"%s\"", name.name())
                .withDetail(
                        "This operation is not supported for "
                                + (found == null ? "indexes." : found.kindName() + "s."));
    }

    private static boolean canLock(RelationDefinition relation) {
        return (relation instanceof TableDefinition table && !table.isMaterializedView())
                || relation instanceof ViewDefinition;
    }

    private void add(
            RelationDefinition relation, int viewOid, Map<Integer, RelationDefinition> relations) {
        if (SchemaDefinition.isTemporary(relation.oid())) return;
        if (relations.putIfAbsent(relation.oid(), relation) != null) return;
        requireRight(relation, viewOid);
        if (relation instanceof TableDefinition table && lock.mode().excludesWriters())
            requireExcludableWriters(table);
        if (!(relation instanceof ViewDefinition view)) return;
        for (RelationDefinition other :
                context.names()
                        .catalogWithKeyValueTables()
                        .among(
                                RelationDefinition.class,
                                view.dependencies().stream()
                                        .map(ViewDefinition.Dependency::oid)
                                        .sorted()
                                        .toList())) {
            if (!canLock(other)) continue;
            add(other, view.oid(), relations);
            addDescendants(other, relations);
        }
    }

    private void addDescendants(
            RelationDefinition relation, Map<Integer, RelationDefinition> relations) {
        if (relation instanceof TableDefinition table)
            for (TableDefinition below : context.names().catalog().withDescendants(table))
                if (!below.storage().isTemporary()) relations.putIfAbsent(below.oid(), below);
    }

    private void requireRight(RelationDefinition relation, int viewOid) {
        boolean shares = lock.mode() == TableLockMode.ACCESS_SHARE;
        if (!shares && context.access().rights().hasByName(relation, Privilege.WRITE)) return;
        String letters = shares ? "r" : lock.mode() == TableLockMode.ROW_EXCLUSIVE ? "awdD" : "wdD";
        context.require(
                new Need(
                        context.names().relation(relation),
                        SqlPrivilege.bits(letters),
                        null,
                        viewOid,
                        false));
    }

    private static void requireExcludableWriters(TableDefinition table) {
        boolean keyValue = table.storage().isKeyValueTable();
        if (!keyValue && table.storage().keyspace().transactional()) return;
        throw SqlException.unsupported(
                        SqlErrors.format(
                                "locking out the writers of %s table \"%s\"",
                                keyValue ? "key-value" : "non-transactional", table.name()))
                .withDetail("Its writers do not check for table locks.");
    }
}

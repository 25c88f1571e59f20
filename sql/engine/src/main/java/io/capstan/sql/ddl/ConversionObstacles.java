package io.capstan.sql.ddl;

import java.util.ArrayList;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.store.Keyspace;
import java.util.List;
import io.capstan.sql.error.Notice;
import java.util.Optional;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.TriggerDefinition;

/// What keeps a table from moving to another kind of keyspace, and what it gives up there.
record ConversionObstacles(SchemaEdit edit, TableDefinition table, TableStorage target) {
    /// Names all of them in one error.
    void requireNone() {
        List<String> all = new ArrayList<>();
        table.indexes().forEach(index -> ofIndex(index).ifPresent(all::add));
        if (!target.keyspace().transactional()) addThoseThatNeedTransactions(all);
        if (table.storage().isDirectory() && edit.database().store().shards().hasPlacedPartitions(table.storage().keyspace().name()))
            all.add("the places of its partitions (capstan directory reset removes them)");
        if (all.isEmpty()) return;
        throw SqlErrors.of(SqlState.FEATURE_NOT_SUPPORTED, "cannot convert table \"%s\" because of %s", table.name(), String.join("; ", all))
            .withDetail("The new policy cannot keep what is named here. The table is unchanged.")
            .withHint("Drop or change each of them, and run the statement again.");
    }

    private Optional<String> ofIndex(IndexDefinition index) {
        Keyspace keyspace = target.keyspace();
        if (!index.isValid()) return Optional.of(named("invalid index", index.name()));
        if (index.isCheckedLater() && !(keyspace.ordered() && keyspace.transactional()))
            return Optional.of(named(index.isExclusion() ? "exclusion constraint" : "deferrable key", index.name()));
        if (keyspace.transactional() || index.isPrimary()) return Optional.empty();
        if (index.isUnique()) return Optional.of(named(index.isConstraint() ? "unique constraint" : "unique index", index.name()));
        return Optional.of(named("index", index.name()));
    }

    private void addThoseThatNeedTransactions(List<String> all) {
        SqlCatalog catalog = edit.catalog();
        if (table.declaredPrimaryKey().isEmpty()) all.add("its lack of a primary key");
        table.foreignKeys().forEach(key -> all.add(named("foreign key", key.name())));
        for (SqlCatalog.Reference from : catalog.referencesTo(table.oid()))
            if (from.child().oid() != table.oid()) all.add(named("foreign key", from.key().name()) + named(" of table", from.child().name()));
        if (table.isPartitioned()) all.add("its PARTITION BY");
        table.traits().parentOids().forEach(oid -> all.add(named("its parent", catalog.table(oid).name())));
        catalog.children(table.oid()).forEach(child -> all.add(named("its child", child.name())));
        catalog.childrenOf(TriggerDefinition.class, table.oid()).forEach(trigger -> all.add(named("trigger", trigger.name())));
    }

    void warnOfLosses() {
        Keyspace from = table.storage().keyspace();
        Keyspace to = target.keyspace();
        if (from.conditional() && !to.conditional())
            warn("two inserts of one key can both succeed, and checks of a version column no longer protect against a concurrent update");
        if (from.transactional() && !to.transactional())
            warn("its writes are no longer isolated; row locks, and writes above READ COMMITTED, are refused");
        if (hasTtl(target)) warn("its rows expire as if they were written now");
else if (hasTtl(table.storage())) warn("its rows no longer expire");
if (from.ordered() && !to.ordered())
            warn("its rows are no longer stored in order, so a query for a range of keys reads all of them");
    }

    private static boolean hasTtl(TableStorage storage) { return TableOptions.of(storage.options()).ofPolicy().containsKey("ttl"); }

private void warn(String text) {
        edit.notice(Notice.warning(SqlState.WARNING, named("table", table.name()) + ": " + text));
    }

    private static String named(String kind, String name) { return kind + " \"" + name + "\""; }
}

package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.store.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// What keeps a table from moving to another kind of keyspace, and what it gives up there.
///
/// @param after has the other tables as the same statement will leave them
record ConversionObstacles(
        SchemaEdit edit, TableDefinition table, TableStorage target, SqlCatalog after) {
    private static final String NEEDS_TRANSACTIONS = " needs transactions";

    ConversionObstacles(SchemaEdit edit, TableDefinition table, TableStorage target) {
        this(edit, table, target, edit.catalog());
    }

    /// Names all of them in one error.
    void requireNone() {
        List<Finding> all = all();
        if (all.isEmpty()) return;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot convert table \"%s\": %s",
                        table.name(),
                        Finding.join(all))
                .withHint("Drop or change each of them, and run the statement again.");
    }

    List<Finding> all() {
        var rules = new AvailableTables(edit);
        List<Finding> all = new ArrayList<>();
        for (IndexDefinition index : table.indexes())
            ofIndex(index)
                    .ifPresent(text ->
                            all.add(
                                    Finding.obstacle(
                                            index.name(), text, rules.dropping(table, index))));
        if (table.traits().rowIdBuckets() != KeyBuckets.NONE && target.whyNoBuckets().isPresent())
            all.add(
                    ofTable(
                            "it has buckets, which need a range table with isolation; RESET (buckets) removes them",
                            "reset this option first"));
        if (target.keyspace().hasCells()) all.addAll(rules.obstacles(table.withStorage(target)));
        all.addAll(ofForeignKeys());
        if (!target.keyspace().transactional()) {
            if (table.declaredPrimaryKey().isEmpty())
                all.add(ofTable("it lacks a primary key", "add one"));
            for (Publication publication : Publication.including(after, table))
                all.add(
                        ofTable(
                                named("publication", publication.name())
                                        + " needs the order of its commits",
                                "take the table out of the publication first"));
            usersOfTransactions()
                    .forEach(each ->
                            all.add(
                                    ofTable(
                                            each + NEEDS_TRANSACTIONS,
                                            "do without it, or copy the rows to a plain table")));
        }
        if (!target.keyspace().conditional() && keepsWholeRows() && !mergeOptions().isEmpty())
            all.add(
                    ofTable(
                            "("
                                    + mergeOptions()
                                    + ") needs rows that merge by column; RESET removes it",
                            "reset these options first"));
        if (table.storage().isDirectory()
                && edit.database()
                        .store()
                        .shards()
                        .hasPlacedPartitions(table.storage().keyspace().name()))
            all.add(
                    ofTable(
                            "some partitions have places of their own, which capstan directory reset removes",
                            "reset these places first"));
        if (!CellConstraints.of(table.withStorage(target)).isEmpty()
                && target.keyspace().hasCells()
                && !edit.database().store().allows(Feature.AVAILABLE_CONSTRAINTS))
            all.add(
                    ofTable(
                            "its unique keys, foreign keys or bounded counters need cluster version "
                                    + Feature.AVAILABLE_CONSTRAINTS.since(),
                            "upgrade all nodes, and then finish with capstan upgrade finish"));
        return all;
    }

    private Finding ofTable(String text, String remedy) {
        return Finding.obstacle(table.name(), text, remedy);
    }

    private Finding ofKey(TableDefinition child, ForeignKey key, String why) {
        boolean isOwn = child.oid() == table.oid();
        String advice =
                (!target.keyspace().hasCells()
                                ? ""
                                : isOwn || child.hasCells()
                                        ? "change the key, or "
                                        : "make " + child.name() + " available first, or ")
                        + "drop the key, which loses that constraint: nothing then prevents orphans in "
                        + child.name();
        return Finding.obstacle(
                key.name(),
                named("foreign key", key.name())
                        + (isOwn ? "" : named(" of table", child.name()))
                        + " "
                        + why,
                child.traits().parentOids().isEmpty()
                        ? NodeNeed.withCommand(
                                advice, new AvailableTables(edit).dropConstraint(child, key.name()))
                        : advice);
    }

    private Optional<String> ofIndex(IndexDefinition index) {
        Keyspace keyspace = target.keyspace();
        if (!index.isValid()) return Optional.of(named("index", index.name()) + " is invalid");
        if (index.isSpread() && target.whyNoBuckets().isPresent())
            return Optional.of(
                    named("index", index.name())
                            + " has buckets, which need a range table with isolation; ALTER INDEX ... RESET (buckets) removes them");
        if (keyspace.hasCells()) return Optional.empty();
        if (index.isCheckedLater() && !(keyspace.ordered() && keyspace.transactional()))
            return Optional.of(
                    named(
                                    index.isExclusion() ? "exclusion constraint" : "deferrable key",
                                    index.name())
                            + " needs a range table with isolation");
        if (keyspace.transactional() || index.isPrimary()) return Optional.empty();
        if (index.isUnique())
            return Optional.of(
                    named(index.isConstraint() ? "unique constraint" : "unique index", index.name())
                            + NEEDS_TRANSACTIONS);
        return Optional.of(
                named("index", index.name()) + " needs transactions, or rows that merge by column");
    }

    /// Children become available before their parents, and consistent after them.
    private List<Finding> ofForeignKeys() {
        SqlCatalog parents = target.keyspace().hasCells() ? edit.catalog() : after;
        SqlCatalog children = target.keyspace().hasCells() ? after : edit.catalog();
        List<Finding> all = new ArrayList<>();
        TableDefinition converted = table.withStorage(target);
        for (ForeignKey key : table.foreignKeys())
            new AvailableTables(edit)
                    .obstacle(
                            converted,
                            key,
                            key.parentOid() == table.oid()
                                    ? converted
                                    : parents.table(key.parentOid()))
                    .ifPresent(why -> all.add(ofKey(table, key, why)));
        for (SqlCatalog.Reference from : children.referencesTo(table.oid()))
            if (from.child().oid() != table.oid())
                new AvailableTables(edit)
                        .obstacle(from.child(), from.key(), converted)
                        .ifPresent(why -> all.add(ofKey(from.child(), from.key(), why)));
        return all;
    }

    private List<String> usersOfTransactions() {
        List<String> all = new ArrayList<>();
        SqlCatalog catalog = edit.catalog();

        if (table.isPartitioned()) all.add("its PARTITION BY");
        table.traits()
                .parentOids()
                .forEach(oid -> all.add(named("its parent", catalog.table(oid).name())));
        catalog.children(table.oid()).forEach(child -> all.add(named("its child", child.name())));
        if (!target.keyspace().hasCells())
            catalog.childrenOf(TriggerDefinition.class, table.oid())
                    .forEach(trigger -> all.add(named("trigger", trigger.name())));
        return all;
    }

    void warnOfLosses() {
        Keyspace from = table.storage().keyspace();
        Keyspace to = target.keyspace();
        if (from.conditional() && !to.conditional())
            warn(
                    (CellConstraints.of(table.withStorage(target)).ordersWrites()
                                    ? ""
                                    : "two inserts of one key can both succeed, and ")
                            + "checks of a version column no longer protect against a concurrent update");
        if (from.transactional() && !to.transactional())
            warn(
                    "its writes are no longer isolated; row locks, and writes above READ COMMITTED, are refused");
        for (int column : MergedColumns.of(table.withStorage(target)).sets())
            if (!MergedColumns.of(table).sets().contains(column))
                warn(
                        named("the arrays in", table.column(column).name())
                                + " lose their order and their duplicates");
        if (!to.hasCells() && !mergeOptions().isEmpty())
            warn(
                    "it loses ("
                            + mergeOptions()
                            + "); name that again if you convert it back, or concurrent updates will undo each other");
        for (TableColumn column : table.columns())
            if (to.hasCells()
                    && MergedColumns.of(table).contains(column.number())
                    && !MergedColumns.of(table.withStorage(target)).contains(column.number()))
                warn(
                        named("column", column.name())
                                + " is no longer a counter or set, so its concurrent updates undo each other");
        if (from.hasCells())
            edit.notice(
                    Notice.of(
                            named("the conflicts of table", table.name())
                                    + " are not copied; capstan_conflicts() lists them until the conversion ends"));
        if (from.hasCells() && keepsWholeRows())
            warn(
                    "it will keep whole rows, so a transaction can write only one, and updates of different columns can undo each other");
        if (hasTtl(target) && !TableConversion.isOnline(edit, table))
            warn("its rows expire as if they were written now");
        if (!hasTtl(target) && hasTtl(table.storage())) warn("its rows no longer expire");
        if (to.transactional()
                && !to.ordered()
                && from.forIndexes().ordered()
                && table.indexes().stream().anyMatch(index -> !index.isUnique()))
            warn(
                    "it is hashed, so queries use only its unique indexes; SET (partitioning = 'range') lets them use all");
        if (from.ordered() && !to.ordered())
            warn(
                    "its rows are no longer stored in order, so a query for a range of keys reads all of them"
                            + hashAdvice());
    }

    private String hashAdvice() {
        if (!MergedColumns.hashedIn(table.withStorage(target)).isEmpty())
            return ", unless it has values for the columns of hash_by";
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        if (!target.keyspace().hasCells() || key.size() < 2) return "";
        String first = Identifiers.quote(table.column(key.getFirst()).name());
        return "; so does one by "
                + first
                + " alone, unless you SET (hash_by = '"
                + first.replace("'", "''")
                + "')";
    }

    private boolean keepsWholeRows() {
        return !target.keyspace().transactional() && !target.keyspace().hasCells();
    }

    /// The present counters and sets, as in SQL.
    private String mergeOptions() {
        return table.storage().options().stream()
                .map(option -> option.split("=", 2))
                .filter(parts ->
                        MergedColumns.namesColumns(parts[0])
                                && !parts[0].equals(MergedColumns.HASH_BY))
                .map(parts -> parts[0] + " = '" + parts[1].replace("'", "''") + "'")
                .collect(Collectors.joining(", "));
    }

    private static boolean hasTtl(TableStorage storage) {
        return TableOptions.of(storage.options()).ofPolicy().containsKey("ttl");
    }

    private void warn(String text) {
        edit.notice(Notice.warning(SqlState.WARNING, named("table", table.name()) + ": " + text));
    }

    private static String named(String kind, String name) {
        return kind + " \"" + name + "\"";
    }
}

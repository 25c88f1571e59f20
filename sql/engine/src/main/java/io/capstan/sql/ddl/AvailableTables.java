package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.HashedPrefix;
import io.capstan.sql.cell.MergeCard;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.table.available.AvailableStorage;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules for the definitions of tables whose rows merge by column.
record AvailableTables(SchemaEdit edit) {
    /// The keys, constraints, counters and sets that the table could not keep if its rows merged.
    List<Finding> obstacles(TableDefinition table) {
        List<Finding> found = new ArrayList<>();
        for (IndexDefinition index : table.indexes())
            if (index.isCheckedLater())
                found.add(
                        Finding.obstacle(
                                index.name(),
                                (index.isExclusion() ? "exclusion constraint" : "deferrable key")
                                        + " \""
                                        + index.name()
                                        + "\" needs one order of all writes",
                                dropping(table, index)));
        HashedPrefix.obstacle(table)
                .ifPresent(why ->
                        found.add(
                                Finding.obstacle(
                                        MergedColumns.HASH_BY,
                                        why,
                                        "name other columns, or leave the option out")));
        MergedColumns merged = MergedColumns.of(table);
        for (TableColumn column : table.columns()) {
            SqlType type = column.type();
            if (merged.counters().contains(column.number())
                    && !List.of(SqlType.INT2, SqlType.INT4, SqlType.INT8).contains(type)
                    && !isNumeric(type))
                found.add(
                        unmergeable(
                                column,
                                "counter \""
                                        + column.name()
                                        + "\" must be a smallint, integer, bigint or numeric"));
            if (merged.sets().contains(column.number())
                    && (type.isDomain()
                            || !type.isArray()
                            || !KeyEncoding.supports(type.element())))
                found.add(
                        unmergeable(
                                column,
                                "set \""
                                        + column.name()
                                        + "\" must be an array of a type that can be indexed"));
            if (merged.contains(column.number()))
                usesOf(table, column)
                        .forEach(use ->
                                found.add(
                                        unmergeable(
                                                column,
                                                use
                                                        + " cannot hold for the merged values of \""
                                                        + column.name()
                                                        + "\"")));
        }
        if (table.checks().stream()
                .anyMatch(check ->
                        merged.counters().stream().anyMatch(check.condition()::reads)
                                && !isBound(table, check)))
            found.add(
                    Finding.obstacle(
                            table.name(),
                            "a counter can have only a validated lower bound, such as CHECK (n >= 0), in a multi_primary table and with an integer type or numeric(p,s)",
                            "rewrite the check in that form"));
        return found;
    }

    private static Finding unmergeable(TableColumn column, String text) {
        return Finding.obstacle(
                column.name(), text, "change that, or leave the column out of counters and sets");
    }

    /// The remedy for an index that stands in the way.
    String dropping(TableDefinition table, IndexDefinition index) {
        if (index.isPrimary()
                || edit.catalog().referencesTo(table.oid()).stream()
                        .anyMatch(from -> from.key().parentIndexOid() == index.oid())
                || !table.traits().parentOids().isEmpty())
            return "replace it, with what depends on it";
        return NodeNeed.withCommand(
                index.isUnique() || index.isCheckedLater()
                        ? "drop it, which loses that constraint: nothing then prevents the rows that it refuses"
                        : "drop it, which loses the index",
                index.isConstraint() || index.isExclusion()
                        ? dropConstraint(table, index.name())
                        : "DROP INDEX "
                                + NodeNeed.sqlName(
                                        edit.catalog(), table.schemaOid(), index.name()));
    }

    String dropConstraint(TableDefinition table, String name) {
        return "ALTER TABLE "
                + NodeNeed.sqlName(edit.catalog(), table.schemaOid(), table.name())
                + " DROP CONSTRAINT "
                + Identifiers.quote(name);
    }

    private static boolean isBound(TableDefinition table, CheckConstraint check) {
        return check.validated()
                && "multi_primary"
                        .equals(
                                TableOptions.of(table.storage().options())
                                        .ofPolicy()
                                        .get("replication"))
                && CounterBound.of(table, check).isPresent();
    }

    /// Why the foreign key cannot be kept between these kinds of table, in words that follow its
    /// name.
    Optional<String> obstacle(TableDefinition child, ForeignKey key, TableDefinition parent) {
        if (Stream.of(child, parent)
                .anyMatch(
                        table -> !table.hasCells() && !table.storage().keyspace().transactional()))
            return Optional.of("needs transactions");
        if (!child.hasCells())
            return Optional.of("cannot lead from a consistent table to an available one")
                    .filter(_ -> parent.hasCells());
        if (parent.isPartitioned())
            return Optional.of("cannot lead from an available table to a partitioned one");
        if (!parent.hasCells()) return Optional.empty();
        if (key.onDelete() != ForeignKey.Action.CASCADE
                && !edit.database().store().allows(Feature.AVAILABLE_PARENTS))
            return Optional.of(
                    "needs ON DELETE CASCADE with an available parent, below cluster version "
                            + Feature.AVAILABLE_PARENTS.since());
        if (parent.primaryKey().filter(index -> index.oid() == key.parentIndexOid()).isEmpty())
            return Optional.of("must refer to the primary key of its available parent");
        return Optional.of("cannot be NOT VALID with an available parent")
                .filter(_ -> !key.validated());
    }

    private void requireVersionFor(TableDefinition table) {
        if (!CellConstraints.of(table).isEmpty())
            edit.database()
                    .store()
                    .require(
                            Feature.AVAILABLE_CONSTRAINTS,
                            "a unique key, foreign key or bounded counter in an available table");
    }

    private void warnOfParents(@Nullable TableDefinition old, TableDefinition table) {
        for (ForeignKey key : table.foreignKeys()) {
            TableDefinition parent = edit.table(key.parentOid());
            if (CellConstraints.marksParents(table, key, parent)
                    && (old == null || !old.constraintOids().containsValue(key.oid())))
                edit.notice(
                        Notice.warning(
                                SqlState.WARNING,
                                "deleting a row of \""
                                        + parent.name()
                                        + (parent.hasCells() ? "\"" : "\" or changing its key")
                                        + " now needs all replicas of \""
                                        + table.name()
                                        + "\", because of foreign key \""
                                        + key.name()
                                        + "\""));
        }
    }

    private static boolean isNumeric(SqlType type) {
        return type.kind() == TypeKind.NUMERIC && !type.isDomain();
    }

    private static List<String> usesOf(TableDefinition table, TableColumn column) {
        List<String> uses = new ArrayList<>();
        if (table.primaryKey().filter(key -> key.uses(column.number())).isPresent())
            uses.add("the primary key");
        for (CheckConstraint check : table.checks())
            if (check.condition().reads(column.number()) && !isBound(table, check))
                uses.add("check constraint \"" + check.name() + "\"");
        for (IndexDefinition index : table.indexes())
            if (CellConstraints.isUniqueKey(index) && index.uses(column.number()))
                uses.add("unique key \"" + index.name() + "\"");
        if (MergedColumns.tiedIn(table).contains(column.number())) uses.add("the option tied");
        for (ForeignKey key : table.foreignKeys())
            if (key.columns().contains(column.number()))
                uses.add("foreign key \"" + key.name() + "\"");
        if (column.defaultValue() instanceof ColumnDefault.Generated
                || !table.columnsGeneratedFrom(column.number()).isEmpty())
            uses.add("the expression of a generated column");
        return uses;
    }

    /// Checks the tables that have changed, and lets their options follow renamed and dropped
    /// columns.
    void update(SqlCatalog before) {
        for (TableDefinition table : edit.tablesChangedSince(before)) {
            if (!table.hasCells() || before.entry(table.oid()).equals(Optional.of(table))) continue;
            TableDefinition old =
                    before.entry(table.oid()).orElse(null) instanceof TableDefinition found
                                    && found.hasCells()
                            ? found
                            : null;
            if (old != null
                    && old.storage().options().equals(table.storage().options())
                    && !old.columns().equals(table.columns()))
                edit.put(MergedColumns.of(old).namedIn(table));
            if (old != null || before.entry(table.oid()).isEmpty())
                tieNewIndexes(old, edit.table(table.oid()));
            TableDefinition now = edit.table(table.oid());
            List<Finding> obstacles = obstacles(now);
            if (!obstacles.isEmpty())
                throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "table \"%s\" has no transactions: %s",
                        table.name(),
                        Finding.join(obstacles));
            if (now.primaryKey().isEmpty())
                throw SqlException.unsupported(
                        "a table with neither transactions nor a primary key");
            if (MergedColumns.of(now).counters().stream()
                    .anyMatch(number -> isNumeric(now.column(number).type())))
                edit.database()
                        .store()
                        .require(Feature.DECIMAL_COUNTERS, "a counter of type numeric");
            requireVersionFor(now);
            warnOfParents(old, now);
            String card = MergeCard.linesOf(now, edit.catalog());
            if (old == null || !card.equals(MergeCard.linesOf(old, before))) edit.cards().add(now);
            for (IndexDefinition index : now.indexes())
                if (!index.isPrimary()
                        && (old == null
                                || old.indexes().stream()
                                        .noneMatch(known -> known.oid() == index.oid())))
                    limitOf(now, index).ifPresent(edit::notice);
        }
    }

    /// Rows that have come with a new keyspace have their entries already.
    private void tieNewIndexes(@Nullable TableDefinition old, TableDefinition table) {
        if (old != null && old.storage().id() != table.storage().id()) return;
        TableDefinition next =
                withTyingIndexes(
                        table,
                        index -> old == null || !old.storageIds().contains(index.storageId()));
        if (!next.equals(table)) edit.put(next);
    }

    /// Decides anew which of the indexes with empty storage tie their columns.
    TableDefinition withTyingIndexes(TableDefinition table, Predicate<IndexDefinition> isEmpty) {
        TableDefinition untied = table;
        for (IndexDefinition index : table.indexes())
            if (index.tiesColumns() && isEmpty.test(index))
                untied = untied.with(index.tyingColumns(false));
        TableDefinition result = untied;
        for (IndexDefinition index : untied.indexes())
            if (isEmpty.test(index)
                    && CellIndex.canTie(untied, index)
                    && edit.database().store().allows(Feature.TYING_INDEXES))
                result = result.with(index.tyingColumns(true));
        return result;
    }

    /// Empty if queries can use all of the index.
    static Optional<Notice> limitOf(TableDefinition table, IndexDefinition index) {
        List<Integer> stored =
                CellIndex.of(table, index).map(its -> its.stored().columns()).orElse(List.of());
        if (stored.isEmpty())
            return Optional.of(
                    Notice.warning(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "queries will not use index \""
                                    + index.name()
                                    + "\": in a table whose columns merge, an index must begin with a plain or generated column"));
        if (stored.size() >= index.parts().size()) return Optional.empty();
        return Optional.of(
                Notice.of(
                        "index \""
                                + index.name()
                                + "\" finds rows only by ("
                                + stored.stream()
                                        .map(number -> table.column(number).name())
                                        .collect(Collectors.joining(", "))
                                + "), because the table's columns merge separately; the option tied makes them merge together"));
    }

    /// Stops the table's writers, and gives it empty storage in a new keyspace of the same policy.
    TableDefinition withNewKeyspace(TableDefinition table) {
        TableStorage old = table.storage();
        AvailableWrites.of(edit.context().transaction())
                .stopped()
                .stop(edit.catalogOfStorage().table(table.oid()));
        Map<String, String> options =
                new PolicyAlteration(edit)
                        .presentOptions(old, edit.database().store().policy(old.keyspace().name()));
        // A new table would inherit the placement of its database.
        options.putIfAbsent(Placement.PLACES, PolicyAlteration.unset(Placement.PLACES));
        TableStorage created =
                new TablePlacement(edit)
                        .placeAsWritten(edit.newId(), PolicyAlteration.asText(options), _ -> {});
        edit.database()
                .store()
                .shards()
                .copyRateLimits(old.keyspace().name(), created.keyspace().name());
        return edit.withNewStorage(
                table.withStorage(
                        new TableStorage(created.keyspace(), created.id(), old.options())));
    }

    /// Fills new indexes now if nobody else can write the table, and else leaves that to
    /// [IndexFilling].
    void fill(TableDefinition table, List<Integer> storageIds) {
        if (edit.change().hasCreated(table.storage().id())) {
            new AvailableStorage(edit.database(), table).fillUnpublished(storageIds);
            return;
        }
        for (IndexDefinition index : table.allIndexes())
            if (storageIds.contains(index.storageId()) && CellIndex.of(table, index).isPresent())
                edit.put(edit.table(table.oid()).with(index.with(IndexDefinition.State.FILLING)));
    }
}

package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvSides;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.JournalRemoval;
import java.util.List;
import java.util.stream.Collectors;

/// Records a database's or a table's choice for [OnPartition], and gives the sides their journals.
record PartitionChoices(SchemaEdit edit) {
    void setOfDatabase(boolean continues) {
        TemporaryEdits.require(edit, false);
        if (continues) prepareSides();
        if (continues || !OnPartition.continuingTables(edit.catalog()).isEmpty()) {
            edit.putUnchecked(OnPartition.setting(continues));
            return;
        }
        new JournalRemoval(edit.database()).ofAllSides();
        if (OnPartition.hasSides(edit.catalog())) edit.remove(OnPartition.OID);
    }

    void setStamps(String columns) {
        TemporaryEdits.require(edit, false);
        edit.database().store().require(Feature.TENTATIVE_COMMITS, OnPartition.STAMPS_SETTING);
        edit.putUnchecked(OnPartition.stampsSetting(columns));
    }

    /// For an option that a table has got.
    void follow(TableDefinition table, String option, String value) {
        // A new table gets its options before its columns.
        if (option.equals(OnPartition.STAMPS_OPTION) && !table.columns().isEmpty())
            requireColumns(table, value);
        if (!option.equals(OnPartition.OPTION) || !value.equalsIgnoreCase(OnPartition.CONTINUE))
            return;
        if (table.storage().isTemporary() || !table.storage().keyspace().transactional())
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "table \"%s\" needs no majority anyway, so it cannot have on_partition",
                    table.name());
        if (OnPartition.hasSides(edit.catalog())) return;
        // Journals concern the whole database, and the removal of every node.
        edit.access().requireDatabaseOwner(edit.database().name());
        prepareSides();
        edit.putUnchecked(OnPartition.setting(false));
    }

    private static void requireColumns(TableDefinition table, String columns) {
        for (String name : OnPartition.names(columns))
            if (table.column(name).isEmpty())
                throw SqlErrors.of(
                        SqlState.UNDEFINED_COLUMN,
                        "table \"%s\" has no column \"%s\"",
                        table.name(),
                        name);
    }

    private void prepareSides() {
        Database database = edit.database();
        database.store().sides().createJournals(database.name());
        List<KvSides.Side> sides = new JournalRemoval(database).sides();
        for (KvSides.Side side : sides) new Journal(database, side.journal()).reinstate();
        edit.notice(
                Notice.of(
                                "database \""
                                        + database.name()
                                        + "\" can continue on each of these sides: "
                                        + sides.stream()
                                                .filter(side -> side.missingShards() == 0)
                                                .map(KvSides.Side::name)
                                                .collect(Collectors.joining(", ")))
                        .withDetail("\n" + OnPartition.CARD));
        for (KvSides.Side side : sides)
            if (side.missingShards() > 0)
                edit.notice(
                        Notice.warning(
                                SqlState.WARNING,
                                SqlErrors.format(
                                        "side %s lacks replicas of some tables, and refuses these in a cut; if its nodes are gone for good, run SELECT capstan_remove_side('%s', true)",
                                        side.name(), side.name())));
    }
}

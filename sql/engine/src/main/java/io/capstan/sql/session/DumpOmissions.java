package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.HeldTotals;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.HeldTransactions;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.JournalHead;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What `pg_dump` cannot carry, because PostgreSQL has no statement for it. Without `--verbose` it
/// prints only the warnings that come while it connects.
final class DumpOmissions {
    private DumpOmissions() {}

    static List<Notice> warnings(Database database, List<Keyspace> keyspaces) {
        List<String> omitted = new ArrayList<>();
        for (Keyspace table : keyspaces)
            if (!KeyspaceNames.belongsToSql(table.name()) && !table.isOfGateway())
                omitted.add("the key-value table \"" + table.name() + "\"");
        KvShards shards = database.store().shards();
        if (!shards.placement(database.keyspace()).options().isEmpty())
            omitted.add("the placement of database \"" + database.name() + "\"");
        SqlCatalog catalog = database.newestCatalogOf(database.name());
        for (SequenceDefinition sequence : catalog.sequences())
            if (sequence.options().isCachedByNodes())
                omitted.add(
                        "PER NODE CACHE "
                                + sequence.options().nodeCache()
                                + " of sequence \""
                                + sequence.name()
                                + "\"");
        for (TableDefinition table : catalog.tablesWithPolicy())
            if (table.storage().isDirectory()
                    && shards.hasPlacedPartitions(table.storage().keyspace().name()))
                omitted.add("the placements of the partitions of \"" + table.name() + "\"");
        HeldTotals held = HeldTransactions.totalsAtHand(database);
        if (held.count() > 0) omitted.add(held.describe() + " in capstan_tentative");
        return Stream.concat(
                        omitted.stream()
                                .map(what ->
                                        "a dump lacks "
                                                + what
                                                + "; capstan backup create saves that too"),
                        OnPartition.hasSides(catalog) ? ofBusySides(database) : Stream.empty())
                .map(text -> Notice.warning(SqlState.WARNING, text))
                .toList();
    }

    private static Stream<String> ofBusySides(Database database) {
        return database.store().sides().of(database.name(), Consistency.EVENTUAL).stream()
                .filter(side ->
                        new Journal(database, side.journal())
                                .headAtHand()
                                .map(JournalHead::isInUse)
                                .orElse(true))
                .map(side ->
                        "a dump may lack tentative commits of side "
                                + side.name()
                                + "; wait until capstan_sides shows it as idle");
    }
}

package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.catalog.TableRows;
import io.capstan.node.control.copy.CopyRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The removal of a table as one conditional change of the system table: deletes the table's row
/// and the rows of all its shards, provided that the table is still the one in the catalog.
///
/// A pure function of the catalog and the name.
record TableRemoval(TableEntry table, List<Condition> conditions, List<Mutation> mutations)
        implements ClusterOperation {
    TableRemoval {
        conditions = List.copyOf(conditions);
        mutations = List.copyOf(mutations);
    }

    /// Why the table cannot be dropped, as far as this node knows; empty if it can.
    static Optional<Refusal> refusal(Catalog catalog, String name) {
        Optional<TableEntry> table = catalog.table(name);
        if (table.isEmpty())
            return refused(
                    ErrorCode.NO_LEADER,
                    "this node's catalog has no table '"
                            + name
                            + "'; if it was just created, try again soon");
        if (table.get().id().equals(TableId.SYSTEM))
            return refused(ErrorCode.SYSTEM_TABLE, "the system table cannot be dropped");
        if (!catalog.hasAllShards(table.get().id()))
            return refused(
                    ErrorCode.NO_LEADER,
                    "this node does not know all shards of '" + name + "'; try again soon");
        return Optional.empty();
    }

    /// For a drop by name. SQL asks for consent before it gives up a journal, and then drops by id.
    /// A journal whose database is gone can never be replayed.
    static Optional<Refusal> refusalByJournal(Catalog catalog, String name) {
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX)) {
            JournalName journal = JournalName.of(table.name()).orElse(null);
            if (journal != null
                    && (name.equals(table.name()) || name.equals(journal.mainTable()))
                    && catalog.table(journal.mainTable()).isPresent())
                return refused(
                        ErrorCode.MALFORMED,
                        "the SQL database '"
                                + journal.database()
                                + "' has journals, which may hold tentative commits; use DROP DATABASE, or capstan_remove_side() there");
        }
        return Optional.empty();
    }

    static TableRemoval of(Catalog catalog, String name, HybridTime now) {
        TableEntry table = catalog.table(name).orElseThrow();
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(new Mutation.Delete(CatalogKeys.table(name)));
        if (table.policy().commitWait())
            mutations.add(new Mutation.Delete(CatalogKeys.commitWait(name)));
        mutations.addAll(TableRows.removal(catalog, table.id()));
        List<Condition> conditions = new ArrayList<>();
        conditions.add(new Condition.Exists(CatalogKeys.CLUSTER_VERSION));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.table(name)));
        conditions.addAll(TableRows.sameShards(catalog, table));
        new CopyRows(catalog).addDrop(table.id(), now, conditions, mutations);
        return new TableRemoval(table, conditions, mutations);
    }

    @Override
    public Bytes key() {
        return CatalogKeys.table(table.name());
    }

    @Override
    public Bytes value() {
        return TableEntryCodec.INSTANCE.encode(table);
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        if (!changed.equals(key()) || actual.isPresent()) return Optional.empty();
        return refused(ErrorCode.UNKNOWN_TABLE, "table '" + table.name() + "' no longer exists");
    }
}

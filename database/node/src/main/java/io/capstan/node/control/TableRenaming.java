package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.RenameTables;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.catalog.TableRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// New names for the tables of a SQL database, as one conditional change of the system table. Ids,
/// shards and replicas stay. Other tables cannot be renamed, because nothing would tell the nodes
/// that have cached their names.
///
/// As in [RoleUpdate], a refusal is answered only once the system group has confirmed its reason.
record TableRenaming(
        List<Condition> conditions, List<Mutation> mutations, Optional<Refusal> refusalIfUnchanged)
        implements ClusterOperation {
    private static final String SQL_PREFIX = "sql.";

    static Optional<Refusal> refusal(Catalog catalog, RenameTables request) {
        Set<String> names = new TreeSet<>();
        for (RenameTables.Table table : request.tables()) {
            for (String name : List.of(table.from(), table.to())) {
                Optional<Refusal> misnamed = RequestLimits.nameRefusal(name);
                if (misnamed.isPresent()) return misnamed;
                if (!name.startsWith(SQL_PREFIX) || !names.add(name))
                    return refused(
                            ErrorCode.MALFORMED,
                            "only tables of SQL can be renamed, and each name may occur once");
            }
        }
        if (request.tables().isEmpty() || request.tables().size() > RenameTables.MAX_TABLES)
            return refused(
                    ErrorCode.TOO_MANY_PARTS,
                    "rename 1 to " + RenameTables.MAX_TABLES + " tables at a time");
        return catalog.versionRefusal(Feature.TABLES_BY_ID, "renaming a database");
    }

    /// For a drop by id. This node's catalog may be old, so the refusal allows a retry.
    static Optional<Refusal> refusalUnlessNamed(Catalog catalog, TableId id, String name) {
        if (catalog.table(name).filter(table -> table.id().equals(id)).isPresent())
            return Optional.empty();
        return refused(
                ErrorCode.NO_LEADER,
                "this node knows another table '" + name + "', or none; look it up again");
    }

    static TableRenaming of(Catalog catalog, RenameTables request) {
        List<Condition> conditions = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        conditions.add(new Condition.Exists(CatalogKeys.CLUSTER_VERSION));
        for (RenameTables.Table table : request.tables()) {
            Bytes from = CatalogKeys.table(table.from());
            Bytes to = CatalogKeys.table(table.to());
            Bytes mark = CatalogKeys.commitWait(table.from());
            for (Bytes key : List.of(from, to, mark))
                conditions.add(SystemTableRequests.unchanged(catalog, key));
            Optional<Refusal> refusal = refusal(catalog, table);
            if (refusal.isPresent()) return new TableRenaming(conditions, List.of(), refusal);
            TableEntry old = catalog.table(table.from()).orElseThrow();
            var renamed = new TableEntry(old.id(), table.to(), old.policy());
            // The new rows first, so that no node finds the id without a table.
            if (old.policy().commitWait())
                mutations.add(new Mutation.Put(CatalogKeys.commitWait(table.to()), Bytes.EMPTY));
            mutations.add(TableRows.replace(catalog, table.from(), renamed));
            mutations.add(new Mutation.Delete(from));
            if (old.policy().commitWait()) mutations.add(new Mutation.Delete(mark));
        }
        return new TableRenaming(conditions, mutations, Optional.empty());
    }

    private static Optional<Refusal> refusal(Catalog catalog, RenameTables.Table table) {
        if (refusalUnlessNamed(catalog, table.id(), table.from()).isPresent())
            return refused(
                    ErrorCode.UNKNOWN_TABLE, "table '" + table.from() + "' was renamed or dropped");
        if (catalog.table(table.to()).isEmpty()) return Optional.empty();
        return refused(ErrorCode.TABLE_EXISTS, "table '" + table.to() + "' already exists");
    }

    @Override
    public Bytes key() {
        return CatalogKeys.TABLES;
    }

    @Override
    public Bytes value() {
        return Bytes.EMPTY;
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }
}

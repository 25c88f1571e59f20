package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.SavedTable;
import io.capstan.client.ReadOptions;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.GatewayTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Chooses the tables without isolation that a restore in place leaves as they are
/// ([NontransactionalRows]), and takes them out of its scope.
final class KeptTables {

    private final CapstanClient client;
    private final RestoreScope scope;
    private final RestoreOptions options;
    private final List<String> names = new ArrayList<>();
    private boolean hasEqualTable;

    KeptTables(CapstanClient client, RestoreScope scope, RestoreOptions options) {
        this.client = client;
        this.scope = scope;
        this.options = options;
    }

    /// As people know them.
    List<String> names() {
        return names;
    }

    /// Whether one of them has the saved rows anyway.
    boolean hasEqualTable() {
        return hasEqualTable;
    }

    void choose() {
        for (DatabaseRestore database : scope.databases.values()) {
            database.keep(options.nontransactional(), this::stays)
                    .forEach(name -> names.add(database.shownName(name)));
            database.requireParentsOfKeptRows(this::removesKeys);
        }
        for (String name : List.copyOf(scope.tables.keySet()))
            if (scope.databaseOf(name).isEmpty()
                    && !scope.isOfCql(name)
                    && stays(name)
                    && keepsItsDefinition(name)) {
                scope.tables.remove(name);
                names.add(name);
            }
        if (cqlStays()) {
            scope.tables.keySet().removeIf(scope::isOfCql);
            names.add(RestoreScope.CQL);
        }
    }

    /// The definition of a DynamoDB table goes back, and its present items may have other keys.
    private boolean keepsItsDefinition(String name) {
        if (!new DynamoDefinitions(client, scope).changeFor(name)) return true;
        if (options.nontransactional() == NontransactionalRows.KEEP_NEWER
                && !mayHaveExisted(Objects.requireNonNull(scope.existing.get(name)))) return false;
        throw new BackupException(
                "%s has no old versions, and its present items may not fit the definition that it had; nothing was changed. Take a backup's items with backup restore --replace --nontransactional replace",
                name);
    }

    private boolean removesKeys(String name, List<Integer> storageIds) {
        SavedTable saved = scope.savedOrEmpty(name);
        boolean[] isFound = {false};
        scope.compare(
                "comparing",
                name,
                saved,
                (current, wanted) ->
                        isFound[0] |=
                                wanted.isDeleted()
                                        && !current.isDeleted()
                                        && storageIds.contains(
                                                saved.partitioning()
                                                        .key(current.routingKey())
                                                        .intAt(0)));
        return isFound[0];
    }

    private boolean stays(String name) {
        TableEntry table = scope.existing.get(name);
        SavedTable saved = Objects.requireNonNull(scope.tables.get(name));
        if (table == null
                || table.policy().has(Trait.TRANSACTIONS)
                || saved.omitsRows()
                || options.savedPolicy(saved).has(Trait.TRANSACTIONS)
                || TablePlan.obstacle(table, saved, options).isPresent()) return false;
        if (options.nontransactional() == NontransactionalRows.KEEP) return true;
        RowDifference difference = difference(name);
        boolean isEqual = !difference.hasOthers() && !difference.onlyLacksSome();
        hasEqualTable |= isEqual;
        return isEqual || isNewer(name, difference);
    }

    /// A table that existed at the moment may lack rows because they were deleted before it. A
    /// later one, as in a new cluster or after an interrupted restore, has never had them.
    private boolean isNewer(String name, RowDifference difference) {
        return difference.hasOthers()
                || (difference.onlyLacksSome()
                        && mayHaveExisted(Objects.requireNonNull(scope.existing.get(name))));
    }

    /// Its row in the catalog has the time of its creation only until it is altered, copied or
    /// renamed. A rename leaves the rows of its shards alone.
    private boolean mayHaveExisted(TableEntry table) {
        ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
        Stream<Bytes> ofShards =
                catalog.shards().stream()
                        .filter(shard -> shard.table().equals(table.id()))
                        .map(shard -> CatalogKeys.shard(shard.shard()));
        return catalog.policyChange(table.id()).isPresent()
                || catalog.copies().stream().anyMatch(copy -> copy.target().id().equals(table.id()))
                || Stream.concat(Stream.of(CatalogKeys.table(table.name())), ofShards)
                        .flatMap(key -> client.systemTable().get(key).stream())
                        .anyMatch(row -> options.moment().isAfter(row.version()));
    }

    /// Its tables must fit its schema, so all stay or none.
    private boolean cqlStays() {
        if (!GatewayRestore.hasCql(scope.tables)
                || !scope.existing.containsKey(RestoreMark.TABLE)
                || GatewayRestore.hasBegun(client)) return false;
        RowDifference ofSchema = difference(RestoreMark.TABLE);
        boolean isSchemaNewer =
                (ofSchema.hasOthers() || ofSchema.onlyLacksSome())
                        && mayHaveExisted(
                                Objects.requireNonNull(scope.existing.get(RestoreMark.TABLE)));
        return scope.existing.keySet().stream()
                .filter(name -> scope.isOfCql(name) && !GatewayTables.isOwnName(name))
                .anyMatch(name ->
                        options.nontransactional() == NontransactionalRows.KEEP
                                || isSchemaNewer
                                || isNewer(name, difference(name)));
    }

    private RowDifference difference(String name) {
        var difference = new RowDifference(scope.policyOf(name));
        scope.compare("comparing", name, scope.savedOrEmpty(name), difference);
        return difference;
    }
}

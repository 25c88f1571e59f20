package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.SavedTable;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// How saved tables become tables of a cluster.
///
/// @param newNames by the names that select tables
/// @param replicas for the tables that the restore creates
/// @param shards for the hash tables that it creates
/// @param replace whether it may overwrite and delete rows
/// @param skipPlacement whether it creates tables without their placements and directory entries
/// @param protocols those that the tables may have
/// @param nontransactional applies with `replace`
/// @param moment the time that is restored, for [NontransactionalRows#KEEP_NEWER]
public record RestoreOptions(
        Map<String, String> newNames,
        Optional<Integer> replicas,
        Optional<Integer> shards,
        boolean replace,
        boolean skipPlacement,
        ProtocolRegistry protocols,
        NontransactionalRows nontransactional,
        HybridTime moment) {
    public RestoreOptions(
            Map<String, String> newNames,
            Optional<Integer> replicas,
            Optional<Integer> shards,
            boolean replace,
            boolean skipPlacement,
            ProtocolRegistry protocols) {
        this(
                newNames,
                replicas,
                shards,
                replace,
                skipPlacement,
                protocols,
                NontransactionalRows.REPLACE,
                HybridTime.ZERO);
    }

    public RestoreOptions(
            Map<String, String> newNames,
            Optional<Integer> replicas,
            Optional<Integer> shards,
            boolean replace) {
        this(newNames, replicas, shards, replace, false);
    }

    public RestoreOptions(
            Map<String, String> newNames,
            Optional<Integer> replicas,
            Optional<Integer> shards,
            boolean replace,
            boolean skipPlacement) {
        this(newNames, replicas, shards, replace, skipPlacement, ProtocolRegistry.BUILT_IN);
    }

    String newName(String table) {
        String selected = TableSelection.nameFor(table);
        return newNames.getOrDefault(selected, selected) + table.substring(selected.length());
    }

    void checkNames(List<SavedTable> tables) {
        for (SavedTable table : tables) {
            String name = newName(table.name());
            boolean isRenamed =
                    newNames.containsKey(table.groupName()) || !name.equals(table.name());
            if (isRenamed
                    && table.gateway()
                            .or(() -> GatewayTables.gatewayOf(name, table.keepsPrefixes()))
                            .isPresent())
                throw new BackupException(
                        "%s cannot be renamed so: the tables of a gateway keep their names; restore it in another cluster",
                        table.name());
        }
        var _ =
                new TableSelection(List.copyOf(newNames.keySet()))
                        .select(tables, SavedTable::name, "this restore");
        newNames.forEach(RestoreOptions::checkName);
        Set<String> taken = new TreeSet<>(List.of("system"));
        for (SavedTable table : tables)
            if (!taken.add(newName(table.name())))
                throw new BackupException(
                        "two tables would be named %s; choose another name", newName(table.name()));
    }

    /// Refuses a new name that this table cannot have.
    public static void checkName(String old, String name) {

        Optional<Refusal> refusal = RequestLimits.nameRefusal(name);
        if (refusal.isPresent()) throw new BackupException("%s", refusal.get().message());
        if (SavedSqlCatalog.isIn(old)
                ? !SavedSqlCatalog.isIn(name)
                : KeyspaceNames.belongsToSql(name))
            throw new BackupException(
                    "%s cannot become %s; SQL databases, and only they, are named sql.NAME, with at"
                            + " most 40 letters, digits, '_' and '-'",
                    old, name);
    }

    /// What a table that the restore creates is to grow to.
    Optional<DeclaredReplicas> declared(SavedTable table) {
        return table.needs()
                .replicas()
                .map(saved -> skipPlacement ? saved.anywhere() : saved)
                .flatMap(saved -> saved.afterChoice(saved.total(), replicas.orElse(saved.total())));
    }

    TablePolicy newPolicy(SavedTable table, int nodes) {
        Map<String, String> options = new TreeMap<>(table.options());
        replicas.ifPresent(count -> options.put("replicas", count.toString()));
        if (!"range".equals(table.options().get("partitioning")))
            shards.ifPresent(count -> options.put("shards", count.toString()));
        if (GatewayTables.whyOneShard(table.name(), table.keepsPrefixes()).isPresent())
            options.put("shards", "1");
        TablePolicy policy = parse(table, options);
        if (policy.replicas() > nodes) {
            OptionalInt most = protocols.mostReplicas(policy, nodes);
            throw new BackupException(
                    "table %s has %d replicas, more than the cluster has nodes; add nodes, or %s",
                    table.name(),
                    policy.replicas(),
                    most.isEmpty()
                            ? "create the table first, with other options"
                            : "use --replicas " + most.getAsInt());
        }
        return policy;
    }

    TablePolicy savedPolicy(SavedTable table) {
        return parse(table, table.options());
    }

    private TablePolicy parse(SavedTable table, Map<String, String> options) {
        return switch (protocols.parse(options)) {
            case PolicyCheck.Accepted accepted -> accepted.policy();
            case PolicyCheck.Refused refused ->
                    throw new BackupException(
                            "cannot create table %s: %s; change the options, or create the table first",
                            table.name(), refused.reason());
        };
    }
}

package io.capstan.sql.ddl;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.ConflictRule;
import io.capstan.sql.ddl.compat.EarlierStorageOptions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Option;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// The options of `WITH (...)` that say where the rows of a table are: those of its policy, and
/// those of its [Placement]. The catalog has them as `name=value`.
record TableOptions(Map<String, String> ofPolicy, SortedMap<String, String> ofPlacement) {
    /// Leaves out PostgreSQL's own options.
    static List<String> asText(List<Option> written) {
        return StorageOptions.others(written).stream()
                .map(option ->
                        option.name() + "=" + Objects.requireNonNullElse(option.value(), "on"))
                .toList();
    }

    static TableOptions of(List<String> options) {
        Map<String, String> ofPolicy = new TreeMap<>();
        SortedMap<String, String> ofPlacement = new TreeMap<>();
        for (String option : options) {
            String[] parts = option.split("=", 2);
            if ((TableStorage.isPlacementOption(parts[0]) ? ofPlacement : ofPolicy)
                            .put(parts[0], parts[1])
                    != null) throw StorageOptions.repeated(parts[0]);
        }
        ofPolicy.remove(EarlierStorageOptions.FILLFACTOR);
        ofPolicy.keySet().removeIf(MergedColumns::isOption);
        return new TableOptions(ofPolicy, ofPlacement);
    }

    /// Those of the policy, with SQL's default for the partitioning: a table without isolation
    /// cannot split, so it begins with several shards.
    Map<String, String> ofNewPolicy(ProtocolRegistry protocols) {
        Map<String, String> byName = new TreeMap<>(ofPolicy);
        if (protocols
                .named(byName.getOrDefault("replication", "").toLowerCase(Locale.ROOT))
                .filter(protocols.withOption("conflict")::contains)
                .isPresent()) byName.putIfAbsent("conflict", "lww");
        boolean hashed =
                byName.containsKey("shards")
                        || (protocols.parse(byName) instanceof PolicyCheck.Accepted accepted
                                && !accepted.policy().has(Trait.SPLITS));
        byName.putIfAbsent("partitioning", hashed ? "hash" : "range");
        return byName;
    }

    PolicyCheck.Accepted newPolicy(ProtocolRegistry protocols) {
        PolicyCheck.Accepted accepted =
                require(DirectoryOptions.parse(ofNewPolicy(protocols), protocols));
        if (accepted.policy().keepsPrefixes())
            throw SqlException.unsupported("partitioning='prefix' in a SQL table")
                    .withHint("Use partitioning='hash', 'range' or 'directory'.");
        if (accepted.policy().has(Trait.IN_MEMORY))
            throw SqlException.unsupported("durability='memory' in a SQL table")
                    .withHint(
                            "SQL cannot lose rows behind its constraints. Use capstan table create for a cache.");
        ConflictRule conflict =
                accepted.policy().quorum().map(QuorumPolicy::conflict).orElse(ConflictRule.LWW);
        if (conflict == ConflictRule.LWW) return accepted;
        throw SqlException.unsupported("conflict='" + conflict.optionValue() + "' in a SQL table")
                .withHint("A row has one value in SQL. Use conflict='lww'.");
    }

    /// What the cluster gets for a new table. Users never see `options`.
    record StoredPolicy(Map<String, String> options, TablePolicy policy, boolean ordered) {
        Keyspace keyspace(String name) {
            Keyspace plain = Keyspace.of(name, policy);
            return plain.hasCells() ? Keyspace.ofCells(name, ordered) : plain;
        }
    }

    /// Rows merge by column, unless an option or the cluster's version needs whole rows.
    StoredPolicy stored(SchemaEdit edit) {
        TablePolicy typed = newPolicy(edit.protocols()).policy();
        boolean ordered = typed.partitioning() == Partitioning.RANGE;
        Map<String, String> options = ofNewPolicy(edit.protocols());
        Map<String, String> ofCells = new TreeMap<>(options);
        ofCells.put("conflict", "cells");
        ofCells.put("partitioning", "prefix");
        ofCells.put("shards", Integer.toString(typed.shards()));
        return typed.quorum().isPresent()
                        && edit.protocols().parse(ofCells) instanceof PolicyCheck.Accepted cells
                        && allowsCells(edit)
                ? new StoredPolicy(ofCells, cells.policy(), ordered)
                : new StoredPolicy(options, typed, ordered);
    }

    private static boolean allowsCells(SchemaEdit edit) {
        try {
            edit.database().store().require(Feature.SQL_CELLS, "merging by column");
            return true;
        } catch (KvException failure) {
            if (failure.kind() == KvException.Kind.UNSUPPORTED) return false;
            throw failure;
        }
    }

    static PolicyCheck.Accepted require(PolicyCheck check) {
        return switch (check) {
            case PolicyCheck.Accepted accepted -> accepted;
            case PolicyCheck.Refused refused ->
                    throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, refused.reason())
                            .withHint("Nearest possible: " + refused.nearest());
        };
    }

    /// A new table stays where its database is confined to, unless it names a placement itself.
    Placement newPlacement(SchemaEdit edit) {
        if (ofPlacement.containsKey(Placement.PLACES)) return change(Placement.NONE);
        Placement ofDatabase =
                edit.database().store().shards().placement(edit.database().keyspace());
        return change(ofDatabase.places().isEmpty() ? Placement.NONE : ofDatabase);
    }

    /// What these options make of a placement.
    Placement change(Placement before) {
        return switch (before.with(ofPlacement)) {
            case ParseResult.Value<Placement>(Placement placement) -> placement;
            case ParseResult.Invalid<Placement>(String why) ->
                    throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, why);
        };
    }
}

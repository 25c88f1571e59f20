package io.capstan.sql.ddl;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.table.transaction.KeyspaceNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Chooses the keyspace of a new table from the policy in its `WITH (...)`.
///
/// Range tables with equal policies share a keyspace, so that a small schema commits in one shard.
/// A hash or quorum table gets its own.
record TablePlacement(SchemaEdit edit) {
    /// Earlier releases stored this [StorageOption] with the policy.
    private static final String FILLFACTOR = "fillfactor";

    TableStorage place(int oid, String table, List<Option> written) {
        List<String> options = asText(StorageOptions.others(written));
        Map<String, String> policyOptions = policyOptions(options);
        PolicyCheck.Accepted accepted = check(policyOptions);
        TablePolicy policy = accepted.policy();
        Optional<Keyspace> existing = sharedKeyspace(policy);
        Keyspace keyspace = existing.orElseGet(() -> newKeyspace(oid, policy));
        int id = edit.change().newStorageId(keyspace);
        if (existing.isEmpty()) edit.change().recordAsGarbage(List.of(id));
        if (!options.isEmpty()) {
            String card = edit.database().store().createKeyspace(keyspace.name(), policyOptions);
            accepted.notices().forEach(text -> edit.notice(Notice.of(text)));
            edit.notice(Notice.of(card.replace(keyspace.name(), table).stripTrailing()));
        }
        return new TableStorage(keyspace, id, options);
    }

    static List<String> asText(List<Option> written) {
        return written.stream()
                .map(option ->
                        option.name() + "=" + Objects.requireNonNullElse(option.value(), "on"))
                .toList();
    }

    /// The options that belong to the policy, by name.
    static Map<String, String> namedOptions(List<String> options) {
        Map<String, String> byName = new TreeMap<>();
        for (String option : options) {
            String[] parts = option.split("=", 2);
            if (byName.put(parts[0], parts[1]) != null) throw StorageOptions.repeated(parts[0]);
        }
        byName.remove(FILLFACTOR);
        return byName;
    }

    private static Map<String, String> policyOptions(List<String> options) {
        Map<String, String> byName = namedOptions(options);
        boolean hashed =
                byName.containsKey("shards")
                        || "quorum".equalsIgnoreCase(byName.get("replication"));
        byName.putIfAbsent("partitioning", hashed ? "hash" : "range");
        return byName;
    }

    private static PolicyCheck.Accepted check(Map<String, String> options) {
        if ("siblings".equalsIgnoreCase(options.get("conflict"))) {
            throw SqlException.unsupported("conflict='siblings' in a SQL table")
                    .withHint("A row has one value in SQL. Use conflict='lww'.");
        }
        return require(PolicyOptions.parse(options));
    }

    static PolicyCheck.Accepted require(PolicyCheck check) {
        return switch (check) {
            case PolicyCheck.Accepted accepted -> accepted;
            case PolicyCheck.Refused refused ->
                    throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, refused.reason())
                            .withHint("Nearest possible: " + refused.nearest());
        };
    }

    private Optional<Keyspace> sharedKeyspace(TablePolicy policy) {
        if (!isShared(policy)) return Optional.empty();
        if (policy.equals(policyOf(List.of())))
            return Optional.of(new Keyspace(edit.database().keyspace(), true, true, true));
        return edit.catalog().tables().stream()
                .map(TableDefinition::storage)
                .filter(storage -> policyOf(storage.options()).equals(policy))
                .map(TableStorage::keyspace)
                .findFirst();
    }

    private Keyspace newKeyspace(int oid, TablePolicy policy) {
        String database = edit.database().name();
        String name =
                isShared(policy)
                        ? KeyspaceNames.ofPolicy(database, oid)
                        : KeyspaceNames.ofTable(database, oid);
        return Keyspace.of(name, policy);
    }

    static TablePolicy policyOf(List<String> options) {
        return check(policyOptions(options)).policy();
    }

    static boolean isShared(TablePolicy policy) {
        return policy.partitioning() == Partitioning.RANGE && policy.quorum().isEmpty();
    }
}

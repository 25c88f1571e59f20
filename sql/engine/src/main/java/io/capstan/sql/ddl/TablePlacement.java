package io.capstan.sql.ddl;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.syntax.Option;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Chooses the keyspace of a new table from the options in its `WITH (...)`.
///
/// Range tables with equal policies share a keyspace, so that a small schema commits in one shard.
/// A hash table gets its own, as does one without isolation. So does a table with a placement,
/// which can then change without copying rows.
record TablePlacement(SchemaEdit edit) {
    /// For a table that has not merged by column before.
    TableStorage place(int oid, List<Option> written) {
        List<String> texts = TableOptions.asText(written);
        if (!texts.isEmpty()) edit.cards().add(oid);
        return withUpdateRule(placeAsWritten(oid, texts, edit::notice));
    }

    TableStorage withUpdateRule(TableStorage storage) {
        if (!storage.keyspace().hasCells()
                || UpdateRule.in(storage.options()) != UpdateRule.EARLIER
                || edit.access().hasEarlierRules()) return storage;
        return new TableStorage(
                storage.keyspace(),
                storage.id(),
                Stream.concat(storage.options().stream(), Stream.of(UpdateRule.DEFAULT)).toList());
    }

    /// Refuses the options of merging that such a keyspace, or the cluster, cannot have.
    void requireMergeOptions(Keyspace keyspace, List<String> texts) {
        boolean namesRule = UpdateRule.in(texts) != UpdateRule.EARLIER;
        if (namesRule)
            edit.database().store().require(Feature.CONCURRENT_VALUES, "the option updates");
        boolean namesPrefix =
                texts.stream().anyMatch(text -> text.startsWith(MergedColumns.HASH_BY + "="));
        if (namesPrefix)
            edit.database().store().require(Feature.HASHED_KEY_PREFIXES, "the option hash_by");
        boolean namesTied =
                texts.stream().anyMatch(text -> text.startsWith(MergedColumns.TIED + "="));
        if (namesTied) edit.database().store().require(Feature.TYING_INDEXES, "the option tied");
        if (keyspace.hasCells()
                || texts.stream()
                        .noneMatch(text ->
                                MergedColumns.isOption(text.split("=", 2)[0])
                                        && !text.endsWith("="))) return;
        edit.database().store().require(Feature.SQL_CELLS, "a counter or set");
        throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        (namesRule
                                        ? "the option updates needs"
                                        : namesPrefix
                                                ? "the option hash_by needs"
                                                : namesTied
                                                        ? "the option tied needs"
                                                        : "counters and sets need")
                                + " a table whose rows merge by column")
                .withHint(
                        "Use replication='multi_primary' or 'quorum', without ttl, sloppy, conditional or consistency='linearizable'.");
    }

    TableStorage placeAsWritten(int oid, List<String> texts, Consumer<Notice> notices) {
        TableOptions options = TableOptions.of(texts);
        PolicyCheck.Accepted accepted = options.newPolicy(edit.protocols());
        TablePolicy policy = accepted.policy();
        boolean isOrdinary =
                options.change(Placement.NONE).isNone()
                        && (texts.isEmpty() || policy.equals(policyOf(List.of())));
        Placement placement = isOrdinary ? Placement.NONE : options.newPlacement(edit);
        accepted.notices().forEach(text -> notices.accept(Notice.of(text)));
        TableOptions.StoredPolicy stored = options.stored(edit);
        requireMergeOptions(stored.keyspace(newName(oid, false)), texts);
        // DirectoryTables replaces this storage once the columns are known.
        if (DirectoryOptions.namesDirectory(options.ofPolicy()))
            return new TableStorage(mainKeyspace(), edit.newId(), texts);
        boolean shares =
                policy.partitioning() == Partitioning.RANGE
                        && policy.has(Trait.TRANSACTIONS)
                        && placement.isNone();
        Optional<Keyspace> existing = shares ? sharedKeyspace(policy) : Optional.empty();
        Keyspace keyspace = existing.orElseGet(() -> stored.keyspace(newName(oid, shares)));
        int id = edit.change().newStorageId(keyspace);
        if (existing.isEmpty()) edit.change().recordAsGarbage(List.of(id));
        if (!texts.isEmpty()) {
            String lines =
                    edit.database()
                            .store()
                            .createKeyspace(
                                    keyspace.name(), stored.options(), placement, Optional.empty());
            edit.cards().rememberCreated(keyspace.name(), placement, lines);
        }
        return new TableStorage(keyspace, id, texts).withPlacement(placement);
    }

    private Optional<Keyspace> sharedKeyspace(TablePolicy policy) {
        if (policy.equals(policyOf(List.of()))) return Optional.of(mainKeyspace());
        return edit.catalog().tables().stream()
                .map(TableDefinition::storage)
                .filter(storage -> KeyspaceNames.isShared(storage.keyspace().name()))
                .filter(storage -> policyOf(storage.options()).equals(policy))
                .map(TableStorage::keyspace)
                .findFirst();
    }

    private Keyspace mainKeyspace() {
        return new Keyspace(edit.database().keyspace(), true, true, true);
    }

    private String newName(int oid, boolean shares) {
        String database = edit.database().name();
        return shares
                ? KeyspaceNames.ofPolicy(database, oid)
                : KeyspaceNames.ofTable(database, oid);
    }

    TablePolicy policyOf(List<String> options) {
        return TableOptions.of(options).newPolicy(edit.protocols()).policy();
    }
}

package io.capstan.sql.ddl;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// ALTER TABLE SET (...) of a policy or placement, and RESET of a placement. A table with a
/// keyspace of its own changes that keyspace online. If it shares its keyspace, or needs another
/// kind, it gets a [TableConversion].
record PolicyAlteration(SchemaEdit edit) {

    private static final String PARTITIONING = "partitioning";

    /// Whether the statement does nothing but set or reset options, and one of them is for this
    /// class.
    static boolean handles(Ddl.AlterTable alter, ProtocolRegistry protocols) {
        if (alter.actions().size() != 1 || alter.kind() != Ddl.ObjectKind.TABLE) return false;
        AlterAction action = alter.actions().getFirst();
        if (action instanceof AlterAction.SetOptions set)
            return concernsPolicy(set.options(), protocols) || concernsPlacement(set.options());
        return action instanceof AlterAction.ResetOptions reset
                && concernsPlacement(reset.options())
                && !concernsPolicy(reset.options(), protocols);
    }

    static boolean concernsPolicy(List<Option> options, ProtocolRegistry protocols) {
        return options.stream().anyMatch(option -> protocols.optionNames().contains(option.name()));
    }

    /// Also true for counters and sets.
    static boolean concernsPlacement(List<Option> options) {
        return options.stream().map(Option::name).anyMatch(PolicyAlteration::canReset);
    }

    private static boolean canReset(String option) {
        return TableStorage.isPlacementOption(option) || MergedColumns.isOption(option);
    }

    /// The value that removes the option. A column may be called `none`.
    static String unset(String option) {
        return MergedColumns.isOption(option) ? "" : "none";
    }

    void run(Ddl.AlterTable alter) {
        if (edit.context().names().find(alter.name()).orElse(null)
                instanceof TableDefinition table) {
            if (table.storage().isTemporary()) throw TemporaryEdits.noPolicy();
            if (!table.storage().isKeyValueTable()) {
                edit.requireRightToChange(table);
                edit.change().reserve(table);
            }
            List<String> written = applyStorageOptions(table, alter.actions().getFirst());
            alter(table.storage().isKeyValueTable() ? table : edit.table(table.oid()), written);
        } else if (edit.relation(alter.name(), alter.ifExists()).isPresent()) {
            throw SchemaEdit.wrongKind(alter.name(), Ddl.ObjectKind.TABLE);
        }
    }

    /// Returns the other options.
    private List<String> applyStorageOptions(TableDefinition table, AlterAction action) {
        boolean stored = !table.storage().isKeyValueTable();
        if (action instanceof AlterAction.SetOptions set) {
            SpreadKeys.requireOwnStatement(set.options());
            if (stored) new StorageOptions(edit).setOnTable(table.oid(), set.options());
            return TableOptions.asText(set.options());
        }
        List<Option> reset = ((AlterAction.ResetOptions) action).options();
        SpreadKeys.requireOwnStatement(reset);
        if (stored) new StorageOptions(edit).reset(table.oid(), reset);
        return reset.stream()
                .map(Option::name)
                .filter(PolicyAlteration::canReset)
                .distinct()
                .map(name ->
                        name.equals(UpdateRule.OPTION)
                                ? UpdateRule.DEFAULT
                                : name + "=" + unset(name))
                .toList();
    }

    private void alter(TableDefinition table, List<String> written) {
        TableStorage storage = table.storage();

        String name = storage.keyspace().name();
        TableOptions given = TableOptions.of(written);
        TablePolicy from = store().policy(name);
        if (!storage.isKeyValueTable()) {
            var target =
                    new ConversionTarget(
                            edit, table, presentOptions(storage, from), asMap(written));
            if (target.isNeeded()) {
                if (!TableConversion.canRewrite(edit, table)) requireNoBlock(table);
                edit.cards().addAltered(table, from, store().shards().placement(name));
                TableConversion.run(edit, table, target.create(edit.catalog()));
                return;
            }
        } else if (asMap(written).keySet().stream().anyMatch(MergedColumns::namesColumns)) {
            throw SqlException.unsupported("a counter or set in a key-value table");
        }
        new TablePlacement(edit).requireMergeOptions(storage.keyspace(), written);
        alterWithinKind(table, written, withoutDirectory(table, given), from);
    }

    /// For consistent tables of which none can become available before the others.
    void convertTogether(List<ProposedChange> changes) {
        SqlCatalog after = ProposedChange.applyAll(edit.catalog(), changes);
        List<TableDefinition> moved = new ArrayList<>();
        for (ProposedChange change : changes) {
            TableDefinition table = edit.table(change.table().oid());
            edit.requireRightToChange(table);
            edit.requireNoDeferredChecks(table, "ALTER TABLES");
            edit.change().reserve(table);
            TablePolicy from = store().policy(table.storage().keyspace().name());
            var target =
                    new ConversionTarget(
                            edit,
                            table,
                            presentOptions(table.storage(), from),
                            asMap(change.options()));
            moved.add(table.withStorage(target.create(after)));
        }
        moved.forEach(edit::put);
        new StorageUpdate(edit).run();
    }

    /// What [#alter] would do.
    ProposedChange.Target propose(TableDefinition table, List<String> written) {
        TableStorage storage = table.storage();
        TableOptions given = TableOptions.of(written);
        boolean isPlaced = !given.change(Placement.NONE).isNone();
        TablePolicy from = store().policy(storage.keyspace().name());
        var target =
                new ConversionTarget(edit, table, presentOptions(storage, from), asMap(written));
        if (target.isNeeded()) return target.propose();
        new TablePlacement(edit).requireMergeOptions(storage.keyspace(), written);
        TablePolicy to =
                TableOptions.require(
                                edit.protocols()
                                        .alter(from, withoutDirectory(table, given).ofPolicy()))
                        .policy();
        return new ProposedChange.Target(
                new TableStorage(
                        storage.keyspace(), storage.id(), options(storage.options(), written, to)),
                to,
                KeyspaceNames.isShared(storage.keyspace().name())
                        && (isPlaced || !to.equals(from)));
    }

    private void requireNoBlock(TableDefinition table) {
        if (edit.context().transaction().isInBlock())
            throw new SqlException(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "ALTER TABLE cannot run inside a transaction block")
                    .withDetail(
                            "This change of \""
                                    + table.name()
                                    + "\" takes effect on all nodes before a commit.")
                    .withHint("Run it outside BEGIN; mark a migration as not atomic.");
    }

    /// With what `capstan table alter` has changed. Fewer replicas than the default only mean that
    /// nodes are missing.
    Map<String, String> presentOptions(TableStorage storage, TablePolicy policy) {
        List<String> placed =
                storage.withPlacement(store().shards().placement(storage.keyspace().name()))
                        .options();
        Map<String, String> options = asMap(options(placed, List.of(), policy));
        if (!asMap(placed).containsKey("replicas")
                && policy.replicas() < TablePolicy.DEFAULT.replicas()) options.remove("replicas");
        return options;
    }

    private void alterWithinKind(
            TableDefinition table, List<String> written, TableOptions changes, TablePolicy from) {
        TableStorage storage = table.storage();
        String name = storage.keyspace().name();
        PolicyCheck.Accepted accepted =
                TableOptions.require(edit.protocols().alter(from, changes.ofPolicy()));
        TablePolicy to = accepted.policy();
        boolean shares = !storage.isKeyValueTable() && KeyspaceNames.isShared(name);
        // The placement of a shared keyspace is not the table's to remove.
        SortedMap<String, String> named = changes.change(Placement.NONE).options();
        Placement oldPlacement = store().shards().placement(name);
        Placement placement =
                (shares ? new TableOptions(changes.ofPolicy(), named) : changes)
                        .change(oldPlacement);
        Keyspace keyspace = storage.keyspace();
        if (!shares) {
            if (!changes.ofPolicy().isEmpty() || !changes.ofPlacement().isEmpty())
                requireNoBlock(table);
            alterOnline(name, changes);
            accepted.notices().forEach(text -> edit.notice(Notice.of(text)));
        } else if (!to.equals(from) || !named.isEmpty()) {
            new ConversionObstacles(edit, table, storage).requireNone();
            keyspace =
                    placement.isNone()
                            ? sharedKeyspace(to).orElseGet(() -> createKeyspace(to, placement))
                            : createKeyspace(to, placement);
        }
        if (!storage.isKeyValueTable()) {
            TableStorage altered =
                    new TableStorage(
                                    keyspace, storage.id(), options(storage.options(), written, to))
                            .withPlacement(
                                    KeyspaceNames.isShared(keyspace.name())
                                            ? Placement.NONE
                                            : placement);
            if (keyspace.equals(storage.keyspace())) edit.put(table.withStorage(altered));
            else TableConversion.run(edit, table, altered);
        }
        if (!to.equals(from)) edit.cards().addAltered(table, from, oldPlacement);
        else if (!changes.ofPlacement().isEmpty()) edit.cards().add(table);
        else return;
        String lines = clusterLines(keyspace, to, placement);
        edit.cards().remember(new TableCards.Stored(keyspace.name(), to, placement, lines));
    }

    /// The policy of a directory table is that of a range table, and cells have their own options.
    private static TableOptions withoutDirectory(TableDefinition table, TableOptions changes) {
        boolean wanted = DirectoryOptions.namesDirectory(changes.ofPolicy());
        if (wanted && table.storage().isKeyValueTable())
            throw SqlException.unsupported(
                            "this change of the partitioning of \"" + table.name() + "\"")
                    .withHint("Create a new table, and copy the rows.");
        Map<String, String> rest = new TreeMap<>(changes.ofPolicy());
        if (wanted || table.hasCells()) rest.remove(PARTITIONING);
        if (table.hasCells()) rest.remove("conflict", "lww");
        return new TableOptions(rest, changes.ofPlacement());
    }

    /// Two requests could leave one of the changes made and the other refused.
    private void alterOnline(String keyspace, TableOptions changes) {
        if (changes.ofPolicy().isEmpty() && changes.ofPlacement().isEmpty()) return;
        if (changes.ofPlacement().isEmpty())
            store().alterKeyspace(keyspace, changes.ofPolicy(), edit.database().waitLimit());
        else if (changes.ofPolicy().isEmpty())
            store().shards().place(keyspace, changes.ofPlacement());
        else
            throw SqlException.unsupported(
                            "changing the policy and the placement of this table together")
                    .withHint("Change them in two statements.");
    }

    private Optional<Keyspace> sharedKeyspace(TablePolicy policy) {
        return Stream.concat(
                        Stream.of(edit.database().keyspace()),
                        edit.catalog().tables().stream()
                                .map(table -> table.storage().keyspace().name()))
                .distinct()
                .filter(KeyspaceNames::isShared)
                .filter(name -> store().policy(name).equals(policy))
                .filter(name -> store().shards().placement(name).isNone())
                .findFirst()
                .map(name -> Keyspace.of(name, policy));
    }

    private Keyspace createKeyspace(TablePolicy policy, Placement placement) {
        String database = edit.database().name();
        int id = edit.newId();
        Keyspace keyspace =
                Keyspace.of(
                        placement.isNone()
                                ? KeyspaceNames.ofPolicy(database, id)
                                : KeyspaceNames.ofTable(database, id),
                        policy);
        edit.change().recordAsGarbage(List.of(edit.change().newStorageId(keyspace)));
        store().createKeyspace(
                        keyspace.name(),
                        PolicyOptions.toOptions(policy),
                        placement,
                        Optional.empty());
        return keyspace;
    }

    /// The options that create a table with this policy: those that were ever written, and those
    /// that `capstan table alter` has changed. A default may follow another option only when the
    /// table is created, so those that the change would move are named too.
    private List<String> options(List<String> before, List<String> written, TablePolicy policy) {
        Map<String, String> options = asMap(before);
        options.putAll(asMap(written));
        options.values().removeIf(String::isEmpty);
        nameDifferences(options, before, policy);
        nameDifferences(options, asText(options), policy);
        return asText(options);
    }

    private void nameDifferences(
            Map<String, String> options, List<String> description, TablePolicy policy) {
        Map<String, String> implied =
                PolicyOptions.toOptions(new TablePlacement(edit).policyOf(description));
        Map<String, String> actual = PolicyOptions.toOptions(policy);
        for (String name : edit.protocols().optionNames()) {
            if (Objects.equals(actual.get("conflict"), "cells")
                    && List.of("conflict", PARTITIONING).contains(name)) continue;
            String value = actual.get(name);
            if (value == null) options.remove(name);
            else if (!value.equals(implied.get(name))) options.put(name, value);
        }
    }

    static Map<String, String> asMap(List<String> texts) {
        Map<String, String> options = new LinkedHashMap<>();
        texts.stream()
                .map(option -> option.split("=", 2))
                .forEach(parts -> options.put(parts[0], parts[1]));
        return options;
    }

    static List<String> asText(Map<String, String> options) {
        return options.entrySet().stream().map(Map.Entry::toString).toList();
    }

    private String clusterLines(Keyspace keyspace, TablePolicy policy, Placement placement) {
        String lines = placement.isNone() ? "" : store().shards().placementLines(keyspace.name());
        return edit.protocols().guarantees(policy)
                        instanceof ParseResult.Value<Guarantees>(Guarantees guarantees)
                ? lines + GuaranteeCard.systemGroupLine(guarantees, store().systemVoters())
                : lines;
    }

    private KvDatabase store() {
        return edit.database().store();
    }
}

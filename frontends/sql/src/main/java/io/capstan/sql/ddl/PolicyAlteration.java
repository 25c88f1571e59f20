package io.capstan.sql.ddl;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.sql.error.Notice;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.table.transaction.KeyspaceNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// ALTER TABLE SET (...). A table with a keyspace of its own changes that keyspace's policy online.
/// A range table shares its keyspace with others, so its rows move to one with the new policy.
record PolicyAlteration(SchemaEdit edit) {
    /// The options, if the statement does nothing but set them, and one belongs to the policy.
    static Optional<List<Option>> optionsOf(Ddl.AlterTable alter) {
        return alter.actions().size() == 1
                        && alter.actions().getFirst() instanceof AlterAction.SetOptions set
                        && alter.kind() == Ddl.ObjectKind.TABLE
                        && concernsPolicy(set.options())
                ? Optional.of(set.options())
                : Optional.empty();
    }

    static boolean concernsPolicy(List<Option> options) {
        return options.stream().anyMatch(option -> PolicyOptions.names().contains(option.name()));
    }

    void run(Ddl.AlterTable alter, List<Option> written) {
        if (edit.context().names().find(alter.name()).orElse(null)
                instanceof TableDefinition table) {
            boolean stored = !table.storage().isKeyValueTable();
            if (stored) new StorageOptions(edit).setOnTable(table.oid(), written);
            alter(
                    stored ? edit.table(table.oid()) : table,
                    TablePlacement.asText(StorageOptions.others(written)));
        } else if (edit.relation(alter.name(), alter.ifExists()).isPresent()) {
            throw SchemaEdit.wrongKind(alter.name(), Ddl.ObjectKind.TABLE);
        }
    }

    private void alter(TableDefinition table, List<String> written) {
        TableStorage storage = table.storage();
        Keyspace keyspace = storage.keyspace();
        Map<String, String> changes = TablePlacement.namedOptions(written);
        TablePolicy from = store().policy(keyspace.name());
        PolicyCheck.Accepted accepted = TablePlacement.require(AlterRules.apply(from, changes));
        TablePolicy to = accepted.policy();
        if (storage.isKeyValueTable() || !TablePlacement.isShared(from)) {
            store().alterKeyspace(keyspace.name(), changes, edit.database().waitLimit());
            accepted.notices().forEach(text -> edit.notice(Notice.of(text)));
        } else if (!to.equals(from)) {
            edit.requireNoDeferredChecks(table, "ALTER TABLE");
            keyspace = sharedKeyspace(to).orElseGet(() -> createKeyspace(to));
        }
        if (!storage.isKeyValueTable()) {
            edit.put(
                    table.withStorage(
                            new TableStorage(
                                    keyspace,
                                    storage.id(),
                                    options(storage.options(), written, to))));
            new StorageUpdate(edit).run();
        }
        if (to.equals(from)) return;
        showCard("old " + table.name(), from);
        showCard("new " + table.name(), to);
    }

    private Optional<Keyspace> sharedKeyspace(TablePolicy policy) {
        return Stream.concat(
                        Stream.of(edit.database().keyspace()),
                        edit.catalog().tables().stream()
                                .map(table -> table.storage().keyspace().name()))
                .distinct()
                .filter(name -> store().policy(name).equals(policy))
                .findFirst()
                .map(name -> Keyspace.of(name, policy));
    }

    private Keyspace createKeyspace(TablePolicy policy) {
        Keyspace keyspace =
                Keyspace.of(KeyspaceNames.ofPolicy(edit.database().name(), edit.newId()), policy);
        edit.change().recordAsGarbage(List.of(edit.change().newStorageId(keyspace)));
        store().createKeyspace(keyspace.name(), PolicyOptions.toOptions(policy));
        return keyspace;
    }

    /// The options that create a table with this policy: those that were ever written, and those
    /// that `capstan table alter` has changed.
    private static List<String> options(
            List<String> before, List<String> written, TablePolicy policy) {
        Map<String, String> options = new LinkedHashMap<>();
        Stream.concat(before.stream(), written.stream())
                .map(option -> option.split("=", 2))
                .forEach(parts -> options.put(parts[0], parts[1]));
        Map<String, String> implied = PolicyOptions.toOptions(TablePlacement.policyOf(before));
        Map<String, String> actual = PolicyOptions.toOptions(policy);
        for (String name : PolicyOptions.names()) {
            String value = actual.get(name);
            if (value == null) options.remove(name);
            else if (!value.equals(implied.get(name))) options.put(name, value);
        }
        return options.entrySet().stream().map(Map.Entry::toString).toList();
    }

    private void showCard(String title, TablePolicy policy) {
        if (Guarantees.of(policy) instanceof ParseResult.Value<Guarantees>(Guarantees guarantees))
            edit.notice(Notice.of(GuaranteeCard.format(title, guarantees, store().systemVoters())));
    }

    private KvDatabase store() {
        return edit.database().store();
    }
}

package io.capstan.sql.ddl;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.CopyRules;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The storage of a table after a change that its present keyspace cannot carry out.
///
/// @param present the options that describe the table now, with its placement
/// @param changes those that the statement names
record ConversionTarget(
        SchemaEdit edit,
        TableDefinition table,
        Map<String, String> present,
        Map<String, String> changes) {
    private static final String REPLICATION = "replication";
    private static final String PARTITIONING = "partitioning";
    private static final String SHARDS = "shards";

    /// They go, in this order, while the new policy is impossible with them.
    private static final List<String> DISPENSABLE =
            List.of("consistency", "commit_wait", PARTITIONING);

    boolean isNeeded() {
        Map<String, String> ofPolicy = new TreeMap<>(parse(changes).ofPolicy());
        boolean namesDirectory = DirectoryOptions.namesDirectory(ofPolicy);
        if (ofPolicy.containsKey(PARTITIONING) && namesDirectory != table.storage().isDirectory())
            return true;
        if (namesDirectory) ofPolicy.remove(PARTITIONING);
        return new CopyRules(edit.protocols(), table.name(), policy(present)).needsCopy(ofPolicy)
                || changesFormat();
    }

    /// A table of whole rows gets cells only if the statement names its replication.
    private boolean changesFormat() {
        if (!isPossible(options()))
            return changes.keySet().stream().anyMatch(MergedColumns::isOption);
        TableDefinition after = table.withStorage(draft(options()));
        return !MergedColumns.of(after).equals(MergedColumns.of(table))
                || (after.hasCells() != table.hasCells()
                        && (table.hasCells() || changes.containsKey(REPLICATION)));
    }

    private TableStorage draft(Map<String, String> options) {
        return new TableStorage(
                parse(options).stored(edit).keyspace(edit.database().keyspace()),
                table.storage().id(),
                PolicyAlteration.asText(options));
    }

    private Map<String, String> keptOptions() {
        Map<String, String> options = options();
        if (!draft(options).keyspace().hasCells())
            options.keySet()
                    .removeIf(name -> MergedColumns.isOption(name) && !changes.containsKey(name));
        return options;
    }

    /// What [#create] would give.
    ProposedChange.Target propose() {
        Map<String, String> options = keptOptions();
        TableStorage draft = draft(options);
        requireVersionFor(draft);
        var placement = new TablePlacement(edit);
        placement.requireMergeOptions(draft.keyspace(), draft.options());
        return new ProposedChange.Target(
                table.hasCells() ? draft : placement.withUpdateRule(draft),
                parse(options).stored(edit).policy(),
                true);
    }

    /// Checks the table before it creates a keyspace. `after` has the other tables as the statement
    /// will leave them.
    TableStorage create(SqlCatalog after) {
        Map<String, String> options = keptOptions();
        TableStorage draft = draft(options);
        var obstacles = new ConversionObstacles(edit, table, draft, after);
        obstacles.requireNone();
        requireVersionFor(draft);
        obstacles.warnOfLosses();
        if (draft.isDirectory() && options.keySet().stream().noneMatch(MergedColumns::isOption))
            return new DirectoryTables(edit).createStorage(table.withStorage(draft));
        var placement = new TablePlacement(edit);
        return table.hasCells()
                ? placement.placeAsWritten(edit.newId(), draft.options(), edit::notice)
                : placement.place(edit.newId(), DumpedPolicies.parse(draft.options()));
    }

    private void requireVersionFor(TableStorage draft) {
        if (!draft.keyspace().transactional() || !table.storage().keyspace().transactional())
            edit.database()
                    .store()
                    .require(
                            Feature.TABLE_FENCES,
                            "converting a table from or to a policy without isolation");
    }

    /// Options that the statement does not name stay, if the new policy can have them.
    private Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>(present);
        if (changes.containsKey(REPLICATION)) options.keySet().removeIf(this::isOfOtherProtocol);
        if (changes.containsKey(PARTITIONING)) options.remove(SHARDS);
        if (changes.containsKey(SHARDS)) options.remove(PARTITIONING);
        options.putAll(changes);
        options.entrySet()
                .removeIf(option ->
                        option.getValue().equals(PolicyAlteration.unset(option.getKey())));
        Map<String, String> fewer = new LinkedHashMap<>(options);
        for (String name : DISPENSABLE)
            if (!isPossible(fewer) && !changes.containsKey(name)) fewer.remove(name);
        return isPossible(fewer) ? fewer : options;
    }

    private boolean isOfOtherProtocol(String option) {
        List<ProtocolRules> owners = edit.protocols().withOption(option);
        String protocol = changes.getOrDefault(REPLICATION, "").strip().toLowerCase(Locale.ROOT);
        return !owners.isEmpty()
                && edit.protocols().named(protocol).filter(owners::contains).isEmpty();
    }

    private boolean isPossible(Map<String, String> options) {
        return DirectoryOptions.parse(
                        parse(options).ofNewPolicy(edit.protocols()), edit.protocols())
                instanceof PolicyCheck.Accepted;
    }

    private TablePolicy policy(Map<String, String> options) {
        return parse(options).newPolicy(edit.protocols()).policy();
    }

    private static TableOptions parse(Map<String, String> options) {
        return TableOptions.of(PolicyAlteration.asText(options));
    }
}

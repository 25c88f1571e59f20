package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.format.SavedTable;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.version.ConflictRule;
import io.capstan.sql.layout.KeyspaceNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a restore does with one table. The writes, the count of changed rows and the undo all
/// follow from it.
///
/// @param policy the one that the table has afterwards
record TablePlan(Step step, TablePolicy policy) {
    enum Step {
        CREATE,
        /// Writes the differences.
        OVERWRITE,
        /// Drops the table with its old versions, and creates it.
        RECREATE
    }

    /// The options that decide how rows are ordered and written.
    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "replication", "conflict");

    static TablePlan of(
            @Nullable TableEntry table, SavedTable saved, RestoreOptions options, int nodes) {
        if (table == null) return new TablePlan(Step.CREATE, options.newPolicy(saved, nodes));
        if (options.replace() && obstacle(table, saved, options).isPresent())
            return new TablePlan(Step.RECREATE, options.newPolicy(saved, nodes));
        requireFit(table, saved, options);
        // No write can take back a cell with a later timestamp.
        return new TablePlan(
                options.replace() && hasCells(table.policy()) ? Step.RECREATE : Step.OVERWRITE,
                table.policy());
    }

    /// Whether the table's old versions will still have its present rows.
    boolean keepsVersions() {
        return step == Step.OVERWRITE && policy.has(Trait.TRANSACTIONS);
    }

    static boolean hasCells(TablePolicy policy) {
        return conflict(policy) == ConflictRule.CELLS;
    }

    private static ConflictRule conflict(TablePolicy policy) {
        return policy.quorum().map(QuorumPolicy::conflict).orElse(ConflictRule.LWW);
    }

    static void requireFit(TableEntry table, SavedTable saved, RestoreOptions options) {
        if (Snapshot.omitsRows(table) != saved.omitsRows() && saved.gateway().isPresent())
            throw new BackupException(
                    "table %s exists, and its option durability is not the saved one; drop it",
                    table.name());
        Optional<String> option = obstacle(table, saved, options);
        if (option.isPresent())
            throw new BackupException(
                    "table %s exists, and its option %s does not fit the saved rows; create it anew with --replace, or restore under another name",
                    table.name(), option.get());
    }

    /// The option because of which the table cannot take the saved rows.
    static Optional<String> obstacle(TableEntry table, SavedTable saved, RestoreOptions options) {
        Map<String, String> actual = PolicyOptions.toOptions(table.policy());
        return FIXED_OPTIONS.stream()
                .filter(option -> !Objects.equals(actual.get(option), saved.options().get(option)))
                .findFirst()
                .filter(option ->
                        option.equals("partitioning")
                                || !takesRowsOf(table, options.savedPolicy(saved)));
    }

    /// Plain values, which may expire, fit most protocols. A schema says whether its tables have
    /// transactions.
    private static boolean takesRowsOf(TableEntry table, TablePolicy saved) {
        TablePolicy present = table.policy();
        if (table.gateway().isPresent() || KeyspaceNames.belongsToSql(table.name()))
            return present.has(Trait.TRANSACTIONS) && saved.has(Trait.TRANSACTIONS);
        return conflict(saved) == ConflictRule.LWW
                && conflict(present) == ConflictRule.LWW
                && (present.has(Trait.TRANSACTIONS)
                        || (!present.has(Trait.ONE_ORDER) && !present.supportsConditions()));
    }
}

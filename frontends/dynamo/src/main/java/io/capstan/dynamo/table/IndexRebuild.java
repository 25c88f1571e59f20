package io.capstan.dynamo.table;

import java.util.List;

/// Builds a table's global indexes anew after `capstan recover`, one at a time: an item and its
/// entries lie in different shards, which may have lost different writes.
///
/// @param recoveredMillis the last recovery that the table's definition knows of
/// @param firstGoodId the global indexes with lower ids are still to be replaced; 0 once all are
///   complete
public record IndexRebuild(long recoveredMillis, long firstGoodId) {
    public static final IndexRebuild NONE = new IndexRebuild(0, 0);

    /// Slots may have the rules of changes that the definition has lost.
    private static final int SKIPPED_REVISIONS = 1_000;

    /// The same definition, unless this recovery is news to it.
    public static TableDefinition afterRecovery(TableDefinition table, long millis) {
        if (table.state() != TableDefinition.State.ACTIVE
                || millis
                        <= Math.max(
                                table.createdMillis(), table.progress().rebuild().recoveredMillis))
            return table;
        WriteRules old = table.rules();
        long revision = old.revision() + SKIPPED_REVISIONS;
        return table.with(
                        new WriteRules(
                                old.incarnation(),
                                revision,
                                old.slots(),
                                old.key(),
                                old.indexes(),
                                old.stream(),
                                old.expiryAttribute()))
                .with(table.progress().with(new IndexRebuild(millis, revision)));
    }

    /// Replaces the next index by an empty one, or ends the rebuild.
    public static TableDefinition next(TableDefinition table) {
        TableDefinition.Progress progress = table.progress();
        if (progress.changesIndex()) return table;
        List<SecondaryIndex> all = table.rules().indexes();
        SecondaryIndex old =
                all.stream().filter(progress.rebuild()::isOutdated).findFirst().orElse(null);
        if (old == null)
            return table.with(
                    progress.with(new IndexRebuild(progress.rebuild().recoveredMillis, 0)));
        var empty =
                new SecondaryIndex(
                        Math.toIntExact(table.rules().revision() + 1),
                        old.name(),
                        true,
                        old.key(),
                        old.projection(),
                        old.included());
        return table.with(
                        table.rules()
                                .withIndexes(
                                        all.stream()
                                                .map(each -> each.equals(old) ? empty : each)
                                                .toList()))
                .with(progress.withFill(empty.id(), empty.id()).withDropping(List.of(old)));
    }

    public boolean isRunning() {
        return firstGoodId != 0;
    }

    boolean isOutdated(SecondaryIndex index) {
        return index.isGlobal() && index.id() < firstGoodId;
    }
}

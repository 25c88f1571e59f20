package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Collects what the changes of a statement mean for foreign keys. At the statement's end it
/// carries out the referential actions, which may cause further ones, and then verifies or defers
/// each key.
final class ForeignKeyChecks {
    private record CheckId(int foreignKeyOid, KeyCheck.Cause cause, Bytes key) {}

    /// The key of an action is the parent's old one, followed by its new one if it has one.
    private record ActionKind(TableLink link, ForeignKey.Action action) {}

    /// So many checks are remembered, to leave out equal ones. A repeated check only takes time.
    private static final int MAX_RECENT = 65_536;

    private final WriteContext context;
    private @Nullable Set<CheckId> recent;
    private @Nullable KeyList<ActionKind> actions;
    private @Nullable KeyList<KeyCheck.Kind> checks;
    private @Nullable Set<Integer> discardedOids;
    private int nextAction;

    /// The parents of the actions below it are [retired][AvailableChildren#retire].
    private int retiredUntil;

    /// The checks that are verified or deferred, and how far each of the two has looked.
    private final BitSet handled = new BitSet();

    private int verifiedUntil;
    private int deferredUntil;

    /// How many actions and checks precede an event.
    record Position(int actions, int checks) {}

    ForeignKeyChecks(WriteContext context) {
        this.context = context;
    }

    void rowChanged(WritableTable table, RowChange change) {
        context.rowChanged(table.stored(), change);
        if (!table.linksRows) return;
        for (TableLink link : table.availableLinks)
            AvailableChildren.requireKept(link, table, change, context);
        boolean enforces =
                (!table.enforcedChildren().isEmpty() || !table.enforcedParents().isEmpty())
                        && !context.isReplica();
        for (TableLink link : table.enforcedChildren())
            if (enforces)
                parentChanged(
                        link,
                        change.before(),
                        change.movedAs() != null && link.parent().isPartitioned()
                                ? change.movedAs()
                                : change.after());
        for (TableLink link : table.enforcedParents())
            if (enforces) childChanged(link, change.before(), change.after());
        discardValidations(table, change);
        for (TableLink link : table.deferrableKeys())
            keyChanged(link, change.before(), change.after());
        for (Exclusion exclusion : table.exclusions())
            rowWritten(exclusion, table.stored(), change);
    }

    /// An orphan can get among the rows that an interrupted validation has checked: by a write
    /// without checks, or by moving there with its key unchanged.
    private void discardValidations(WritableTable table, RowChange change) {
        @Nullable Object[] before = change.before();
        @Nullable Object[] after = change.after();
        for (TableLink link : table.unvalidatedParents)
            if (after != null
                    && (skips(table, link.key())
                            || (before != null && moves(table.stored(), before, after))))
                discardValidation(link.child());
        for (SqlCatalog.Reference reference : table.unvalidatedChildren)
            if (before != null && skips(table, reference.key()))
                discardValidation(reference.child());
    }

    private boolean skips(WritableTable table, ForeignKey key) {
        return context.isReplica() || !table.enforces(key);
    }

    private static boolean moves(
            StoredTable table, @Nullable Object[] before, @Nullable Object[] after) {
        return !table.sharesKey(before, after) && !table.keyOf(before).equals(table.keyOf(after));
    }

    private void discardValidation(TableDefinition child) {
        if (discardedOids == null) discardedOids = new LinkedHashSet<>();
        if (discardedOids.add(child.oid())) DistributedValidation.discardProgress(context, child);
    }

    private void rowWritten(Exclusion exclusion, StoredTable table, RowChange change) {
        @Nullable Object[] before = change.before();
        @Nullable Object[] after = change.after();
        if (after == null) return;
        Bytes key = table.keyOf(after);
        List<TableColumn> columns = table.definition().columns();
        if (before != null
                && key.equals(table.keyOf(before))
                && IntStream.range(0, columns.size())
                        .allMatch(i ->
                                Objects.equals(before[i], after[i])
                                        || !exclusion.definition().uses(columns.get(i).number())))
            return;
        if (checks == null) checks = new KeyList<>(context.memory(), context.memoryLimitBytes());
        new KeyCheck(exclusion.link(), KeyCheck.Cause.ROW_WRITTEN, new Object[] {key})
                .addTo(checks);
    }

    /// Those that have run are counted too.
    Position position() {
        return new Position(actionCount(), checks == null ? 0 : checks.size());
    }

    private int actionCount() {
        return actions == null ? 0 : actions.size();
    }

    boolean hasActions() {
        return nextAction < actionCount();
    }

    void runNextAction() {
        KeyList<ActionKind> all = Objects.requireNonNull(actions);
        int index = nextAction++;
        if (index >= retiredUntil && all.kind(index).link().child().hasCells()) {
            retiredUntil = Math.min(all.size(), index + KeyCheck.BATCH_CHECKS);
            new AvailableChildren(context)
                    .retire(
                            IntStream.range(index, retiredUntil)
                                    .mapToObj(i -> action(all.kind(i), all.key(i)))
                                    .map(each ->
                                            new KeyCheck(
                                                    each.link(),
                                                    KeyCheck.Cause.PARENT_REMOVED,
                                                    each.oldKey())));
        }
        action(all.kind(index), all.key(index)).run(context);
    }

    void runActionsBelow(long count) {
        while (nextAction < count) runNextAction();
    }

    /// Verifies or defers the keys so far. All actions must have run.
    void verify() {
        KeyList<KeyCheck.Kind> all = checks;
        checks = null;
        recent = null;
        if (all != null)
            KeyCheck.verifyAll(
                    all,
                    0,
                    all.size(),
                    i ->
                            !handled.get(i)
                                    && !context.deferredChecks()
                                            .defer(KeyCheck.at(all, i), context),
                    context);
        handled.clear();
        verifiedUntil = 0;
        deferredUntil = 0;
    }

    /// Leaves the others to [#deferBelow], which keeps their place among the deferred triggers.
    void verifyImmediate() {
        KeyList<KeyCheck.Kind> all = checks;
        if (all == null) return;
        int from = verifiedUntil;
        verifiedUntil = all.size();
        recent = null;
        KeyCheck.verifyAll(
                all,
                from,
                all.size(),
                i -> {
                    if (handled.get(i)
                            || context.deferredChecks()
                                    .isDeferred(all.kind(i).link(), all.kind(i).cause()))
                        return false;
                    handled.set(i);
                    return true;
                },
                context);
    }

    void deferBelow(long count) {
        for (; checks != null && deferredUntil < Math.min(count, checks.size()); deferredUntil++)
            if (!handled.get(deferredUntil)
                    && context.deferredChecks().defer(KeyCheck.at(checks, deferredUntil), context))
                handled.set(deferredUntil);
    }

    private static ReferentialAction action(ActionKind kind, @Nullable Object[] keys) {
        int width = kind.link().key().columns().size();
        return new ReferentialAction(
                kind.link(),
                kind.action(),
                Arrays.copyOf(keys, width),
                keys.length == width ? null : Arrays.copyOfRange(keys, width, keys.length));
    }

    private void addAction(
            ActionKind kind, @Nullable Object[] oldKey, @Nullable Object @Nullable [] newKey) {
        @Nullable Object[] keys =
                Arrays.copyOf(oldKey, newKey == null ? oldKey.length : 2 * oldKey.length);
        if (newKey != null) System.arraycopy(newKey, 0, keys, oldKey.length, newKey.length);
        if (actions == null) actions = new KeyList<>(context.memory(), context.memoryLimitBytes());
        actions.add(kind, keys);
    }

    private void childChanged(
            TableLink link,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] after) {
        if (after == null) return;
        @Nullable Object[] key = link.keyOfChild(after);
        if (before != null && link.isSameKey(link.keyOfChild(before), key)) return;
        if (link.needsParent(key, context)) add(link, KeyCheck.Cause.CHILD_WRITTEN, key);
    }

    private void keyChanged(
            TableLink link,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] after) {
        if (after == null) return;
        @Nullable Object[] key = link.keyOfChild(after);
        if (before != null && link.isSameKey(link.keyOfChild(before), key)) return;
        if (DeferrableKeys.mustBeUnique(link.referencedIndex(), key))
            add(link, KeyCheck.Cause.KEY_WRITTEN, key);
    }

    private void parentChanged(
            TableLink link,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] after) {
        if (before == null) return;
        @Nullable Object[] oldKey = link.keyOfParent(before);
        @Nullable Object[] newKey = after == null ? null : link.keyOfParent(after);
        ForeignKey.Action action = after == null ? link.key().onDelete() : link.key().onUpdate();
        if (TableLink.hasNull(oldKey) || (newKey != null && link.isIdenticalKey(oldKey, newKey)))
            return;
        boolean restricted = action == ForeignKey.Action.RESTRICT;
        if (!restricted && action != ForeignKey.Action.NO_ACTION)
            addAction(new ActionKind(link, action), oldKey, newKey);
        // Marks keep new available children away, unless the lock is lost; then the commit fails.
        if (link.child().hasCells()
                && (action == ForeignKey.Action.CASCADE || action == ForeignKey.Action.SET_NULL)
                && !context.writable(link.child()).hasTriggers()) return;
        // Also after an action, which cannot see a child that is newer than the snapshot.
        add(
                link,
                restricted
                        ? KeyCheck.Cause.RESTRICTED_PARENT_REMOVED
                        : KeyCheck.Cause.PARENT_REMOVED,
                oldKey);
    }

    private void add(TableLink link, KeyCheck.Cause cause, @Nullable Object[] key) {
        if (!link.child().hasCells())
            context.transaction().protection().dependOnLocks(link.parent());
        context.transaction().protection().dependOnLocks(link.child());
        if (recent == null || recent.size() == MAX_RECENT) recent = new LinkedHashSet<>();
        if (!recent.add(new CheckId(link.key().oid(), cause, link.parentEntry(key)))) return;
        if (checks == null) checks = new KeyList<>(context.memory(), context.memoryLimitBytes());
        new KeyCheck(link, cause, key).addTo(checks);
    }
}

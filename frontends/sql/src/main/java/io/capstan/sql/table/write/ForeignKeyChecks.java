package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.ForeignKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects what the changes of a statement mean for foreign keys. At the statement's end it
/// carries out the referential actions, which may cause further ones, and then verifies or defers
/// each key.
final class ForeignKeyChecks {
    private record CheckId(int foreignKeyOid, KeyCheck.Cause cause, Bytes key) {}

    private final WriteContext context;
    private final Deque<ReferentialAction> actions = new ArrayDeque<>();
    private final Map<CheckId, KeyCheck> checks = new LinkedHashMap<>();

    ForeignKeyChecks(WriteContext context) {
        this.context = context;
    }

    void rowChanged(WritableTable table, RowChange change) {
        if (change.before() != null) context.rowChanged(table.stored(), change.before());
        for (TableLink link : table.enforcedChildren())
            parentChanged(link, change.before(), change.after());
        for (TableLink link : table.enforcedParents())
            childChanged(link, change.before(), change.after());
    }

    void run() {
        while (!actions.isEmpty()) actions.removeFirst().run(context);
        List<KeyCheck> due = new ArrayList<>();
        for (KeyCheck check : checks.values()) {
            if (!context.deferredChecks().defer(check)) due.add(check);
        }
        checks.clear();
        KeyCheck.verifyAll(due, context);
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
            actions.add(new ReferentialAction(link, action, oldKey, newKey));
        // Also after an action, which cannot see a child that is newer than the snapshot.
        add(
                link,
                restricted
                        ? KeyCheck.Cause.RESTRICTED_PARENT_REMOVED
                        : KeyCheck.Cause.PARENT_REMOVED,
                oldKey);
    }

    private void add(TableLink link, KeyCheck.Cause cause, @Nullable Object[] key) {
        context.transaction().dependOnLocks(link.parent());
        context.transaction().dependOnLocks(link.child());
        checks.putIfAbsent(
                new CheckId(link.key().oid(), cause, link.parentEntry(key)),
                new KeyCheck(link, cause, key));
        KeyCheck.requireWithinLimit(checks.size());
    }
}

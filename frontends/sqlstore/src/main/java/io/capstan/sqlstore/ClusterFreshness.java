package io.capstan.sqlstore;

import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.SnapshotFreshness;
import io.capstan.core.id.TableId;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.store.KvFreshness;
import java.util.List;
import java.util.function.Supplier;

/// Tells a transaction of the cluster how the engine wants its snapshots made fresh.
final class ClusterFreshness implements KvFreshness, SnapshotFreshness {
    private final Transaction transaction;
    private final Keyspaces keyspaces;
    private final VersionCopies copies;
    private final StepWaiter waiter;
    private Supplier<List<String>> covered = List::of;
    private Method method = Method.ASK_LEADERS;

    ClusterFreshness(
            Transaction transaction, Keyspaces keyspaces, VersionCopies copies, StepWaiter waiter) {
        this.transaction = transaction;
        this.keyspaces = keyspaces;
        this.copies = copies;
        this.waiter = waiter;
    }

    @Override
    public void cover(Supplier<List<String>> names) {
        covered = names;
        transaction.wantFresh(this);
    }

    @Override
    public void allowRestart(boolean isAllowed) {
        method = isAllowed ? Method.CHECK_READS : Method.ASK_LEADERS;
        if (!isAllowed) transaction.forgetUnsettledReads();
    }

    @Override
    public boolean isRestartAllowed() {
        return method == Method.CHECK_READS;
    }

    @Override
    public void pause() {
        method = Method.NONE;
    }

    @Override
    public boolean isUnsettled() {
        return transaction.hasUnsettledSnapshot();
    }

    @Override
    public void settle() {
        if (isUnsettled()) {
            keyspaces.runOnAnyThread(() ->
                    waiter.await(
                            this, () -> transaction.settleSnapshotAsync().thenApply(_ -> true)));
            waiter.forgetSuspended();
        }
        if (isRestartAllowed()) method = Method.ASK_LEADERS;
    }

    @Override
    public void forbidMoveByLocks() {
        transaction.forbidMoveByLocks();
    }

    @Override
    public Method method() {
        return method;
    }

    @Override
    public List<String> tables() {
        return covered.get();
    }

    @Override
    public boolean seemsSplit(TableId table) {
        return copies.seemsSplit(table);
    }

    @Override
    public boolean hasDistantLeaders() {
        List<String> names = tables();
        return names.stream()
                .anyMatch(name ->
                        KeyspaceNames.isDirectory(name) && !names.contains(Keyspaces.mainOf(name)));
    }
}

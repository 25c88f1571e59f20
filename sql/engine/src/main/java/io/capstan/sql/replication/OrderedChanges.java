package io.capstan.sql.replication;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.replication.PendingChange.Step;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes sorted changes on, and takes those that need it through a [UniqueOrder]: from a commit's
/// first transient row or update of unique columns, up to its inserts.
final class OrderedChanges implements Supplier<@Nullable PendingChange> {
    private final Supplier<@Nullable PendingChange> sorted;
    private final Function<HybridTime, UniqueOrder> orders;
    private final StreamSession session;
    private Supplier<@Nullable PendingChange> ordered = () -> null;
    private @Nullable PendingChange next;

    OrderedChanges(
            Supplier<@Nullable PendingChange> sorted,
            Function<HybridTime, UniqueOrder> orders,
            StreamSession session) {
        this.sorted = sorted;
        this.orders = orders;
        this.session = session;
        next = sorted.get();
    }

    @Override
    public @Nullable PendingChange get() {
        for (PendingChange change = ordered.get(); ; change = ordered.get()) {
            if (change != null) return change;
            ordered = () -> null;
            change = next;
            if (change == null) return null;
            if (change.step() != Step.TRANSIENT && change.step() != Step.UPDATE_UNIQUE) {
                next = sorted.get();
                return change;
            }
            ordered = order(change.time());
        }
    }

    private Supplier<@Nullable PendingChange> order(HybridTime time) {
        UniqueOrder order = orders.apply(time);
        for (;
                next != null && next.time().equals(time) && next.step() != Step.INSERT;
                next = sorted.get()) {
            session.check();
            order.add(next);
        }
        return order.ordered();
    }
}

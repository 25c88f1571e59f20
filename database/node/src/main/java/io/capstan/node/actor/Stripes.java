package io.capstan.node.actor;

import io.capstan.core.id.ShardId;
import io.capstan.kernel.port.Loops;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Spreads the work of replicas over the node's [Loops]. In a *phase* of a turn, the host lends
/// each [Stripe] with work to one loop, works on some itself, and waits for the rest.
///
/// Invariants
/// 1. In a phase, a loop changes only its stripe. So all may read the catalog, the store and the
///    turn's time without a lock.
/// 2. Outside a phase the host owns everything.
/// 3. The node's own actors and the system shard, which change the catalog, are never lent. With
///    one loop nothing is.
public final class Stripes {
    /// Several, so that a loop which is done early finds more work.
    private static final int STRIPES_PER_LOOP = 4;

    final TicketSequence tickets;

    private final Loops loops;
    private final Stripe ofHost = new Stripe(this);
    private final List<Stripe> all = new ArrayList<>(List.of(ofHost));
    private boolean isInPhase;

    public Stripes(Loops loops, TicketSequence tickets) {
        this.loops = loops;
        this.tickets = tickets;
        if (loops.count() > 1)
            for (int i = 0; i < STRIPES_PER_LOOP * loops.count(); i++) all.add(new Stripe(this));
    }

    public Loops loops() {
        return loops;
    }

    public List<Stripe> all() {
        return Collections.unmodifiableList(all);
    }

    /// The stripe that is never lent.
    public Stripe ofHost() {
        return ofHost;
    }

    public Stripe of(ShardId shard) {
        return all.get(indexOf(shard));
    }

    /// The place of the shard's stripe in [#all].
    public int indexOf(ShardId shard) {
        if (all.size() == 1 || shard.isNone() || shard.equals(ShardId.SYSTEM)) return 0;
        return 1 + Math.floorMod(shard.value(), all.size() - 1);
    }

    /// Gives each stripe its own instance of an object that replicas change, such as a cache.
    public <T> Function<ShardId, T> oneEach(Supplier<T> factory) {
        List<T> instances = all.stream().map(_ -> factory.get()).toList();
        return shard -> instances.get(indexOf(shard));
    }

    /// Throws in a phase. That ends the node, and not only a replica: any state may be damaged.
    public void checkHost() {
        if (isInPhase) throw new IllegalStateException("a loop uses state that it does not own");
    }

    /// Does the work for all items, those of one stripe in their order, and then its effects.
    public <T> void runPhase(
            Iterable<T> items,
            Function<T, Stripe> stripeOf,
            ToIntFunction<T> sizeOf,
            Consumer<T> work) {
        if (all.size() == 1) {
            items.forEach(work);
            return;
        }
        checkHost();
        List<Stripe> lent = new ArrayList<>();
        for (T item : items) {
            Stripe stripe = stripeOf.apply(item);
            if (stripe.add(() -> work.accept(item), sizeOf.applyAsInt(item)) && stripe != ofHost)
                lent.add(stripe);
        }
        ofHost.runWork();
        if (lent.isEmpty()) return;
        isInPhase = true;
        loops.runAll(lent);
        isInPhase = false;
        lent.forEach(Stripe::returnToHost);
    }
}

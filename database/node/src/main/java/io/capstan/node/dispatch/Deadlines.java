package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.storage.shard.DeadlineIndex;
import io.capstan.storage.shard.ProgramJob;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Turns the [deadlines][Deadline] of the shards that this node leads into log entries.
///
/// A new leader searches its rows for them, and then hears of every one that is written. It repeats
/// an entry until the row is gone. Nothing here decides whether a program runs: its entry does, by
/// the row and its own time. So a leader that is deposed, or whose clock is wrong, does no harm.
final class Deadlines {
    /// How late a deadline may run, if nothing fails.
    private static final long TICK_NANOS = 50_000_000;

    /// Further due deadlines of the shard wait for the next tick.
    private static final int MAX_PER_TICK = 128;

    /// An entry that has not removed its row is repeated, the more rarely the longer that lasts.
    private static final long MIN_RETRY_MILLIS = 1_000;

    private static final long MAX_RETRY_MILLIS = 60_000;

    /// Sends a command to a shard. It may be lost.
    @FunctionalInterface
    interface Proposer {
        void propose(ReplicaSlot<?> slot, Function<RequestTag, Command> command);
    }

    private final Replicas replicas;
    private final Catalog catalog;
    private final ReaderJobs reads;
    private final Proposer proposer;
    private final List<OfShard> shards = new ArrayList<>();
    private long nextTickNanos = Long.MAX_VALUE;

    Deadlines(Replicas replicas, Catalog catalog, ReaderJobs reads, Proposer proposer) {
        this.replicas = replicas;
        this.catalog = catalog;
        this.reads = reads;
        this.proposer = proposer;
    }

    void opened(ReplicaSlot<?> slot) {
        if (!slot.tableProtocol().keepsPrefixes() || !slot.tableProtocol().runsPrograms()) return;
        shards.add(new OfShard(slot));
    }

    long nextTimerNanos() {
        return nextTickNanos;
    }

    void run(CurrentTime now) {
        boolean isDue =
                nextTickNanos == Long.MAX_VALUE
                        ? !shards.isEmpty()
                        : now.monotonicNanos() >= nextTickNanos;
        if (!isDue) return;
        shards.removeIf(each -> replicas.running(each.slot.shard()) != each.slot);
        for (OfShard each : List.copyOf(shards)) each.tick(now.hybrid());
        nextTickNanos = shards.isEmpty() ? Long.MAX_VALUE : now.monotonicNanos() + TICK_NANOS;
    }

    /// The source of an online copy runs the deadlines, and the copy brings their effects.
    private boolean isBeingFilled(TableId table) {
        return catalog.copies().into(table).filter(TableCopy::isRunning).isPresent();
    }

    private final class OfShard {
        private final ReplicaSlot<?> slot;
        private @Nullable DeadlineIndex index;
        private long term = -1;
        private long leadsSinceMillis;
        private long nextSearchMillis;

        /// The keys that the present search has not read yet.
        private @Nullable KeyRange unsearched;

        private boolean isReading;

        OfShard(ReplicaSlot<?> slot) {
            this.slot = slot;
        }

        void tick(HybridTime now) {
            ShardStore store = slot.store;
            if (!slot.actor.actor.status().isLeader() || isTooEarly()) {
                store.rows().reportDeadlinesTo(null);
                index = null;
                term = -1;
                return;
            }
            if (term != store.appliedTerm()) leadsSinceMillis = now.millis();
            term = store.appliedTerm();
            if (store.refusalOfAll().isPresent() || isBeingFilled(store.descriptor().table()))
                return;
            DeadlineIndex known = index(store, now.millis());
            if (unsearched != null && !isReading && !store.hasPending() && reads.hasRoom())
                search(known, unsearched, now);
            for (int i = 0; i < MAX_PER_TICK; i++) {
                Optional<Bytes> due = known.takeDue(now.millis());
                if (due.isEmpty()) return;
                store.programs()
                        .deadline(due.get())
                        .ifPresent(its -> fire(known, due.get(), its, now.millis()));
            }
        }

        private boolean isTooEarly() {
            return slot.tableProtocol().has(Trait.IN_MEMORY)
                    && catalog.clusterVersion() < Feature.MEMORY_PROGRAMS.since();
        }

        /// A split, a merge, a snapshot and a staged commit each end the reports to an index.
        private DeadlineIndex index(ShardStore store, long nowMillis) {
            DeadlineIndex known = index;
            if (known == null || !store.rows().reportsDeadlinesTo(known)) {
                known = new DeadlineIndex();
                index = known;
                store.rows().reportDeadlinesTo(known);
            } else if (unsearched != null
                    || nowMillis < nextSearchMillis
                    || !known.needsSearch(nowMillis)) {
                return known;
            }
            known.searchBegins();
            unsearched = store.descriptor().range();
            nextSearchMillis = nowMillis + MIN_RETRY_MILLIS;
            return known;
        }

        /// A step that has failed is repeated.
        private void search(DeadlineIndex known, KeyRange keys, HybridTime now) {
            DeadlineSearch step = new DeadlineSearch();
            ProgramJob job = slot.store.programs().job(step, Bytes.EMPTY, keys, now);
            isReading = true;
            reads.start(
                    job,
                    _ -> {
                        isReading = false;
                        if (!known.equals(index)
                                || !(job.result().orElse(null) instanceof ProgramRun.Returned))
                            return;
                        step.found.forEach(known::found);
                        unsearched =
                                step.next == null ? null : new KeyRange(step.next, keys.until());
                    });
        }

        private void fire(DeadlineIndex known, Bytes key, Deadline deadline, long nowMillis) {
            long grace = Math.clamp(deadline.graceMillis(), 0, Expiry.MAX_TTL.toMillis());
            long due = Math.max(deadline.atMillis(), leadsSinceMillis + grace);
            if (due > nowMillis) {
                known.postpone(key, due);
                return;
            }
            known.postpone(
                    key,
                    nowMillis
                            + Math.clamp(
                                    (nowMillis - due) / 4, MIN_RETRY_MILLIS, MAX_RETRY_MILLIS));
            proposer.propose(slot, tag -> new Command.Program(tag, Deadline.firing(key)));
        }
    }
}

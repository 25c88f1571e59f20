package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.program.RowEviction;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.storage.shard.HeapStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/// Evicts rows of a memory table at its leader, by deletions that go through the log like a
/// client's. So all replicas lose the same rows, and feeds report it.
///
/// Where a gateway's rows depend on each other, it proposes that gateway's [RowEviction] instead.
/// That may free more or less than its victims, so the excess is measured anew after each.
final class Evictor {
    /// It evicts this part of the share more than is needed, so that one command takes many rows.
    private static final int SLACK_PARTS = 64;

    /// Beyond this, it waits until an eviction is applied.
    private static final int MAX_UNDER_WAY = 16;

    private static final long TIMEOUT_MILLIS = 5_000;

    /// The pause after a program was offered every row, and has deleted none.
    private static final long STUCK_PAUSE_NANOS = 200_000_000;

    private record Eviction(RequestId id, long bytes) {}

    private final ReplicaSlot<?> slot;
    private final ArrayDeque<Eviction> underWay = new ArrayDeque<>();
    private final Optional<RowEviction> byProgram;
    private long lastNumber;

    /// The victims since the store had [#endedRows].
    private long keptVictims;

    private long endedRows;
    private long pausedUntilNanos = Long.MIN_VALUE;

    Evictor(ReplicaSlot<?> slot, Optional<RowEviction> byProgram) {
        this.slot = slot;
        this.byProgram = byProgram;
    }

    boolean runsProgram() {
        return byProgram.isPresent();
    }

    /// Whether a program has kept as many victims as there are rows.
    boolean isStuck(HeapStore store) {
        return runsProgram() && store.endedRows() == endedRows && keptVictims >= store.liveRows();
    }

    /// Returns how many rows it has chosen.
    int evict(HeapStore store, MemoryOptions limits, CurrentTime now) {
        underWay.removeIf(eviction -> !slot.waiting.contains(eviction.id()));
        if (store.endedRows() != endedRows) {
            endedRows = store.endedRows();
            keptVictims = 0;
        }
        if (isStuck(store) && now.monotonicNanos() < pausedUntilNanos) return 0;
        long excess = store.liveBytes() - limits.rowBytes();
        for (Eviction eviction : underWay) excess -= eviction.bytes();
        int rows = 0;
        while (excess > 0 && underWay.size() < MAX_UNDER_WAY) {
            long wanted = Math.min(excess + limits.share() / SLACK_PARTS, limits.pendingBytes());
            HeapStore.Victims victims =
                    store.takeVictims(Math.min(wanted, Query.MAX_BYTES), Command.MAX_PARTS);
            submit(victims, now);
            excess -= victims.bytes();
            rows += victims.routingKeys().size();
        }
        keptVictims += rows;
        if (rows > 0) pausedUntilNanos = now.monotonicNanos() + STUCK_PAUSE_NANOS;
        return rows;
    }

    private void submit(HeapStore.Victims victims, CurrentTime now) {
        ShardDescriptor shard = slot.store.descriptor();
        List<Bytes> keys = victims.routingKeys().stream().map(shard.partitioning()::key).toList();

        // The numbers follow the clock, so that they also rise over a restart.
        lastNumber = Math.max(lastNumber + 1, now.hybrid().value());
        RequestId id = new RequestId(new ClientId(~slot.replica().value()), lastNumber);
        RequestTag tag = new RequestTag(id, lastNumber, now.hybrid().plusMillis(TIMEOUT_MILLIS));
        Request request =
                new Request(
                        tag,
                        slot.actor.address.node(),
                        shard.table(),
                        shard.shard(),
                        shard.epoch(),
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        command(tag, keys));
        slot.waiting.add(request, now.monotonicNanos(), TIMEOUT_MILLIS * 1_000_000);
        slot.requested(request);
        underWay.add(new Eviction(id, victims.bytes()));
    }

    private Command command(RequestTag tag, List<Bytes> keys) {
        return byProgram.isPresent()
                ? new Command.Program(tag, byProgram.get().callFor(keys))
                : new Command.EvaluatedWrite(
                        tag, keys.stream().<Mutation>map(Mutation.Delete::new).toList());
    }
}

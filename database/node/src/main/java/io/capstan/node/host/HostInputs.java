package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.dispatch.LocalRequests;
import io.capstan.node.dispatch.MessageDispatcher;
import io.capstan.node.handshake.Handshakes;
import io.capstan.node.message.ArrivedFrame;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.StoreWriter;
import java.util.ArrayList;
import java.util.List;

/// Buffers the frames, the log's syncs and the store's flushes between two turns, and takes them at
/// the start of a turn.
///
/// Invariant: the time of a turn is read after its inputs were taken. A lease that is checked
/// against an earlier time could already have ended when the request arrived.
final class HostInputs {
    private final HostClock clock;
    private final IncomingFrames incoming;
    private final LocalRequests local;
    private final MessageDispatcher messages;
    private final Handshakes handshakes;
    private final LogWriter log;
    private final StoreWriter store;
    private final SnapshotInstalls snapshots;
    private final HostObserver observer;
    private final List<Long> syncs = new ArrayList<>();
    private final List<Long> flushes = new ArrayList<>();
    private boolean tookSync;

    HostInputs(
            HostClock clock,
            IncomingFrames incoming,
            LocalRequests local,
            MessageDispatcher messages,
            Handshakes handshakes,
            LogWriter log,
            StoreWriter store,
            SnapshotInstalls snapshots,
            HostObserver observer) {
        this.clock = clock;
        this.incoming = incoming;
        this.local = local;
        this.messages = messages;
        this.handshakes = handshakes;
        this.log = log;
        this.store = store;
        this.snapshots = snapshots;
        this.observer = observer;
    }

    void received(ArrivedFrame frame) {
        if (!incoming.offer(frame))
            observer.frameRefused(frame.from, "too many frames are waiting");
    }

    void synced(long ticket) {
        syncs.add(ticket);
    }

    void flushed(long ticket) {
        flushes.add(ticket);
    }

    /// The requests of the request port count as frames.
    boolean hasFrames() {
        return !incoming.isEmpty() || !local.isEmpty();
    }

    boolean isEmpty() {
        return !hasFrames() && syncs.isEmpty() && flushes.isEmpty();
    }

    /// Takes all inputs, and returns the time of the turn.
    CurrentTime takeAll() {
        for (long ticket : drain(flushes)) store.flushed(ticket);
        snapshots.activateFlushed();
        tookSync = !syncs.isEmpty();
        for (long ticket : drain(syncs)) log.synced(ticket);
        return takeFrames();
    }

    /// Takes only the frames, and returns the time of the turn.
    CurrentTime takeFrames() {
        incoming.markTurn();
        local.markTurn();
        clock.read();
        handshakes.startTurn(clock.monotonicNanos());
        incoming.drain(clock.wallMillis(), messages);
        local.take(clock.wallMillis());
        CurrentTime now = clock.now();
        observer.turnBegan(now.hybrid());
        return now;
    }

    /// Whether this turn began with a sync of the log.
    boolean tookSync() {
        return tookSync;
    }

    /// Returns and clears the waiting tickets; later ones wait for the next turn.
    private static List<Long> drain(List<Long> waiting) {
        if (waiting.isEmpty()) return List.of();
        List<Long> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }
}

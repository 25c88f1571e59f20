package io.capstan.client;

import java.util.ArrayDeque;
import java.util.BitSet;

/// Requests that wait for one window, in order. Each one that is sent takes the next place, unless
/// the lane is only for reads.
///
/// Invariant: the newest place in flight is less than [ClientOptions#WINDOW] above the oldest,
/// because a shard keeps only that many results of a client.
final class Lane {
    final boolean isForReads;
    final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();

    /// The places in flight, modulo the window.
    private final BitSet taken = new BitSet(ClientOptions.WINDOW);

    /// Equal to `nextPlace` while nothing is in flight.
    private long oldestPlace;

    private long nextPlace;
    private int inFlight;
    private long bytesInFlight;

    Lane(boolean isForReads) {
        this.isForReads = isForReads;
    }

    boolean hasRoom(int maxInFlight) {
        return inFlight < maxInFlight && nextPlace - oldestPlace < ClientOptions.WINDOW;
    }

    long bytesInFlight() {
        return bytesInFlight;
    }

    void send(PendingRequest pending) {
        inFlight++;
        if (isForReads) return;
        bytesInFlight += pending.bytesInLane;
        pending.place = nextPlace++;
        taken.set(bitOf(pending.place));
    }

    void remove(PendingRequest pending) {
        if (pending.number == 0) {
            waiting.remove(pending);
            return;
        }
        inFlight--;
        if (isForReads) return;
        bytesInFlight -= pending.bytesInLane;
        taken.clear(bitOf(pending.place));
        while (oldestPlace < nextPlace && !taken.get(bitOf(oldestPlace))) oldestPlace++;
    }

    boolean isUnused() {
        return waiting.isEmpty() && inFlight == 0;
    }

    private static int bitOf(long place) {
        return (int) (place % ClientOptions.WINDOW);
    }
}

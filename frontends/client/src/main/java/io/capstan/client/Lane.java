package io.capstan.client;

import java.util.ArrayDeque;
import java.util.BitSet;

/// Requests that wait for one window, in order. Each one that is sent takes the next place.
///
/// Invariant: the newest place in flight is less than [ClientOptions#WINDOW] above the oldest,
/// because a shard keeps only that many results of a client.
final class Lane {
    final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();

    /// The places in flight, modulo the window.
    private final BitSet taken = new BitSet(ClientOptions.WINDOW);

    /// Equal to `nextPlace` while nothing is in flight.
    private long oldestPlace;

    private long nextPlace;

    boolean hasRoom(int maxInFlight) {
        return taken.cardinality() < maxInFlight && nextPlace - oldestPlace < ClientOptions.WINDOW;
    }

    void takePlace(PendingRequest pending) {
        pending.place = nextPlace++;
        taken.set(bitOf(pending.place));
    }

    void remove(PendingRequest pending) {
        if (pending.number == 0) {
            waiting.remove(pending);
            return;
        }
        taken.clear(bitOf(pending.place));
        while (oldestPlace < nextPlace && !taken.get(bitOf(oldestPlace))) oldestPlace++;
    }

    boolean isUnused() {
        return waiting.isEmpty() && oldestPlace == nextPlace;
    }

    private static int bitOf(long place) {
        return (int) (place % ClientOptions.WINDOW);
    }
}

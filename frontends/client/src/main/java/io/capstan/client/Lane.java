package io.capstan.client;

import java.util.ArrayDeque;
import java.util.TreeSet;

/// Requests that wait for one window, in order. Each one that is sent takes the next place.
///
/// Invariant: the newest place in flight is less than [ClientOptions#WINDOW] above the oldest,
/// because a shard keeps only that many results of a client.
final class Lane {
    final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();
    private final TreeSet<Long> places = new TreeSet<>();
    private long lastPlace;

    boolean hasRoom() {
        return places.isEmpty() || lastPlace + 1 - places.first() < ClientOptions.WINDOW;
    }

    void takePlace(PendingRequest pending) {
        pending.place = ++lastPlace;
        places.add(pending.place);
    }

    void remove(PendingRequest pending) {
        if (pending.number == 0) waiting.remove(pending);
        else places.remove(pending.place);
    }

    boolean isUnused() {
        return waiting.isEmpty() && places.isEmpty();
    }
}

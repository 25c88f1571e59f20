package io.capstan.node.message;

import java.util.Arrays;

/// Remembers which frames of one sender have already arrived, by their Lamport times, which are
/// unique within one incarnation. Remembers the newest [#REMEMBERED]; older ones count as seen.
///
/// Why: the network may deliver a frame twice, and the second copy late. A request in it that was
/// refused the first time could be carried out the second time, after its client was told that it
/// had no effect.
final class SeenFrames {
    /// How many frames are remembered. A frame overtaken by more than this many counts as repeated,
    /// and its requests as lost.
    static final int REMEMBERED = 512;

    private final long[] ring = new long[REMEMBERED];
    private int next;
    private long floor = Long.MIN_VALUE;
    private long newest = Long.MIN_VALUE;
    private long incarnation;

    SeenFrames() {
        Arrays.fill(ring, Long.MIN_VALUE);
    }

    /// Whether frames of this incarnation are accepted. A newer incarnation replaces the older one.
    boolean acceptsIncarnation(long ofIncarnation) {
        if (ofIncarnation > incarnation) {
            incarnation = ofIncarnation;
            floor = Long.MIN_VALUE;
            newest = Long.MIN_VALUE;
            Arrays.fill(ring, Long.MIN_VALUE);
        }
        return ofIncarnation == incarnation;
    }

    boolean isNew(long lamport) {
        if (lamport <= floor) return false;
        // A frame in order needs no search.
        if (lamport > newest) newest = lamport;
        else for (long seen : ring) if (seen == lamport) return false;
        floor = Math.max(floor, ring[next]);
        ring[next] = lamport;
        next = (next + 1) % REMEMBERED;
        return true;
    }
}

package io.capstan.verify.live;

/// The clock errors of a node: the offset of the wall clock and the drift of the monotonic clock.
record NodeClocks(int offsetMillis, int driftPpm) {
    static final NodeClocks ACCURATE = new NodeClocks(0, 0);
}

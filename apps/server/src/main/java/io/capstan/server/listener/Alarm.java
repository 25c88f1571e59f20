package io.capstan.server.listener;

/// A point in time that somebody polls.
final class Alarm {
    private boolean isSet;
    private long atNanos;

    void set(long delayNanos) {
        isSet = true;
        atNanos = System.nanoTime() + delayNanos;
    }

    void clear() {
        isSet = false;
    }

    boolean isSet() {
        return isSet;
    }

    /// True once, when the time has come.
    boolean rings(long nowNanos) {
        if (!isSet || nowNanos - atNanos < 0) return false;
        isSet = false;
        return true;
    }
}

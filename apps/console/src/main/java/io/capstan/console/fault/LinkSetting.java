package io.capstan.console.fault;

import io.capstan.console.http.RequestRefusedException;

/// What happens to the frames between two nodes, in both directions.
public record LinkSetting(String from, String to, boolean cut, long delayMillis) {
    /// Delayed frames wait in memory.
    private static final long MAX_DELAY_MILLIS = 2_000;

    public LinkSetting {
        if (from.equals(to))
            throw RequestRefusedException.invalid("a link needs two different nodes");
        if (delayMillis < 0 || delayMillis > MAX_DELAY_MILLIS)
            throw RequestRefusedException.invalid(
                    "a delay must be 0 to " + MAX_DELAY_MILLIS + " ms, not " + delayMillis);
    }

    boolean isFaulty() {
        return cut || delayMillis > 0;
    }

    LinkSetting reversed() {
        return new LinkSetting(to, from, cut, delayMillis);
    }
}

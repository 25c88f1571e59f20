package io.capstan.overload.admission;

import java.util.Locale;

/// The requests of one table that wait together. A slow disk thus holds back no reads.
public enum LaneKind {
    /// Reads outside transactions.
    READS,
    /// Writes, and all requests of transactions.
    WRITES,
    BACKGROUND,
    /// Requests that another node has admitted. They wait only for room in a turn, and for the
    /// store.
    RELAYED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.capstan.overload.admission;

import java.util.Locale;

/// Why admission has refused a request.
public enum ShedReason {
    /// Requests arrive faster than they are served, and have waited too long.
    WAITING_TIME,
    /// Its deadline passed while it waited.
    DEADLINE,
    /// The waiting requests have used up their memory.
    MEMORY,
    /// An operator's limit for its user or table.
    RATE_LIMIT;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}

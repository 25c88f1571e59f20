package io.capstan.kafka.program;

import java.time.Duration;

/// Who writes. A higher epoch fences the lower ones of the same id.
public record Producer(long id, int epoch) {
    /// The state of a producer that does nothing is kept for so long.
    public static final Duration MEMORY = Duration.ofDays(7);

    /// The longest timeout of a transaction.
    public static final Duration MAX_TIMEOUT = Duration.ofMinutes(15);

    /// An id is a time in milliseconds, followed by the number of the slot that gave it out.
    public long createdMillis() {
        return id / Slot.COORDINATORS;
    }
}

package io.capstan.core.catalog;

import io.capstan.core.Internal;
import io.capstan.core.catalog.compat.StoredNotes;

/// What a job says of itself: what it waits for, or why it has ended.
///
/// @param isBlocked whether it cannot go on until somebody decides how
@Internal
public record JobNote(String text, boolean isBlocked) {
    public static final JobNote NONE = of("");

    public static JobNote of(String text) {
        return new JobNote(text, false);
    }

    public static JobNote blocked(String text) {
        return new JobNote(text, true);
    }

    static JobNote decode(String stored) {
        return StoredNotes.decode(stored, JobNote::new);
    }

    String encode() {
        return StoredNotes.encode(text, isBlocked);
    }

    /// For people.
    @Override
    public String toString() {
        return isBlocked ? "needs a decision: " + text : text;
    }
}

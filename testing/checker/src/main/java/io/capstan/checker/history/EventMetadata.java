package io.capstan.checker.history;

import org.jspecify.annotations.Nullable;

/// The metadata of an event, as written in the history; each [HistoryWorkload] uses only the fields
/// that it needs.
///
/// @param version of the value written or read: an integer, larger for newer values of the same
///   key; on `ok` completions, if the store reports versions
/// @param time nanoseconds on one clock for all processes
/// @param finalRead whether the read is final: nothing is written after it (`:final? true`)
/// @param context the values that a write had seen of its key, and replaces
/// @param retried whether a write was sent more than once (`:again? true`)
public record EventMetadata(
        @Nullable Value version,
        @Nullable Value time,
        boolean finalRead,
        @Nullable Value context,
        boolean retried) {
    private static final EventMetadata NONE = new EventMetadata(null, null, false, null);

    /// The metadata of a read, or of a write that was sent once.
    public EventMetadata(
            @Nullable Value version, @Nullable Value time, boolean last, @Nullable Value context) {
        this(version, time, last, context, false);
    }

    /// No metadata.
    public static EventMetadata none() {
        return NONE;
    }

    /// Only a version.
    public static EventMetadata ofVersion(long version) {
        return new EventMetadata(Value.of(version), null, false, null);
    }

    /// Only a time, in nanoseconds.
    public static EventMetadata ofTime(long nanos) {
        return new EventMetadata(null, Value.of(nanos), false, null);
    }
}

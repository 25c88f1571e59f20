package io.capstan.storage.log;

import io.capstan.kernel.log.Entry;
import java.util.List;

/// The result of reading a replica's entries.
public sealed interface EntryReadResult {
    /// At least one, consecutive.
    record Found(List<Entry> entries) implements EntryReadResult {}

    /// The first requested entry was compacted, or is after the end of the log.
    record Missing(String reason) implements EntryReadResult {}

    /// The stored data is not what was written, so the replica must stop.
    record Corrupt(String reason) implements EntryReadResult {}
}

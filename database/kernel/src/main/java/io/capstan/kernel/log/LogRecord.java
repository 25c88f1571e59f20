package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import java.util.List;

/// A record that a replica persists. All records go into the node's one log, in the order given.
public sealed interface LogRecord {
    /// Entries with consecutive indexes, the first one directly after the log's last (see
    /// [TruncateSuffix]).
    record Append(List<Entry> entries) implements LogRecord {
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /// State that the protocol must never lose (term and vote, ballot, view), in the protocol's own
    /// encoding. The last one counts.
    record HardState(Bytes state) implements LogRecord {}

    /// Removes every entry from index `from` on.
    record TruncateSuffix(long from) implements LogRecord {}

    /// The replica no longer needs the entries up to `upTo`. The host removes them once the store
    /// holds their effects durably.
    record Compact(long upTo) implements LogRecord {}

    /// Restarts the log after a snapshot: it is empty, and the entry before its first one has this
    /// index and term. Only the host writes this record, once an installed snapshot is durable in
    /// the store.
    record Reset(long index, long term) implements LogRecord {}
}

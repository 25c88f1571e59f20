package io.capstan.core.request;

import io.capstan.core.Bytes;
import java.util.List;

/// What a read asks of its shard besides its rows.
public sealed interface ReadExtra {
    /// The rows that the client will read next: those of `keys`, and those to which index entries
    /// point. A row whose key starts with `entryPrefix` points to `rowPrefix` plus its value,
    /// unless that prefix is empty. The shard may leave any of them out.
    record RelatedRows(List<Bytes> keys, Bytes entryPrefix, Bytes rowPrefix) implements ReadExtra {
        /// A shard looks at no more rows than this.
        public static final int MAX_ROWS = 127;

        public RelatedRows {
            keys = List.copyOf(keys);
        }
    }

    /// Takes the next `count` numbers from a counter that the leader keeps in memory for the read's
    /// first key.
    record TakeTickets(int count) implements ReadExtra {}

    /// What the shard adds to its answer.
    sealed interface Answer {}

    /// Rows as they are at the answer's time. None had a later change when the shard answered.
    record Rows(List<Row> rows) implements Answer {
        public Rows {
            rows = List.copyOf(rows);
        }
    }

    /// No two counters have the same `series`, and a counter gives each number once.
    record Tickets(Bytes series, long first) implements Answer {}
}

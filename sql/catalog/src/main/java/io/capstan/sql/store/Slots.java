package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;

/// Gives the writes of one process their slots. A **slot** is an element of a column, so values in
/// different slots do not overwrite each other at the replicas.
///
/// A new slot for every write would be right, but each leaves a tombstone in a busy row. So a
/// process keeps a ticket for each cell that it has written. The first writer that has read the
/// cell and takes its ticket may use the slot again.
///
/// Invariant: a write to a slot has seen the last one there.
public interface Slots {
    /// The name of a slot is the [#tagOf] its node, and a number of three bytes.
    int TAG_BYTES = 2;

    /// One that nobody uses.
    Bytes newSlot();

    /// It may be forgotten at any time.
    void keepTicket(long ticket);

    /// True at most once for each time that it was kept.
    boolean takeTicket(long ticket);

    /// Its first bit is set, unlike that of the key of a set's member.
    static Bytes tagOf(String node) {
        return Bytes.ofLong(KeyHash.of(Bytes.utf8(node)) | Long.MIN_VALUE).slice(0, TAG_BYTES);
    }
}

package io.capstan.replication.primarybackup;

import io.capstan.core.Bytes;
import io.capstan.replication.log.TermMessage;

/// The messages between the replicas of a shard. `term` is always the sender's epoch.
public sealed interface PrimaryBackupMessage extends TermMessage {
    /// Asks whether the primary is alive, and where the receiver's log ends.
    record LogEndRequest(long term) implements PrimaryBackupMessage {}

    /// `lastIndex`, `lastTerm`: 0 if the sender cannot lead. `hasPrimary`: the sender is the
    /// primary, is about to be, or hears it.
    record LogEndResponse(long term, long lastIndex, long lastTerm, boolean hasPrimary)
            implements PrimaryBackupMessage {}

    /// Asks the primary for the epoch row, because the sender's catalog is behind.
    record RowRequest(long term) implements PrimaryBackupMessage {}

    record RowResponse(long term, Bytes row) implements PrimaryBackupMessage {}

    /// The sender has applied lost entries, up to `commit`, and needs a snapshot of a later index.
    record Diverged(long term, long commit) implements PrimaryBackupMessage {}

    /// The sender's node is stopping, so that writes should not wait for it.
    record Leaving(long term) implements PrimaryBackupMessage {}
}

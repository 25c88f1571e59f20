package io.capstan.etcd.watch;

import io.capstan.etcd.message.Keys;
import java.util.List;

/// Gets the changes of some keys from a revision on: in order, each once, and whole revisions at a
/// time. [Watchers] keeps its fields.
public abstract class Watcher {
    enum Phase {
        /// It gets each revision as the node reads it.
        IN_STEP,
        /// It has missed revisions, and waits for its client or for its turn to read.
        BEHIND,
        READING,
        ENDED
    }

    final Keys keys;
    Phase phase = Phase.BEHIND;

    /// It has got every change before this revision. While it is in step, the node's own revision
    /// can be further.
    long next;

    List<EncodedEvent> unsent = List.of();

    protected Watcher(Keys keys, long firstRevision) {
        this.keys = keys;
        next = firstRevision;
    }

    /// If not, it falls behind until [Watchers#resume] is called.
    protected boolean isWritable() {
        return true;
    }

    /// Whether it needs the values that changes have replaced.
    protected boolean wantsPrevious() {
        return false;
    }

    /// `revision` is that of the last event or a later one.
    protected abstract void changed(List<EncodedEvent> events, long revision);

    /// It has ended, because its next changes are gone, or are too many for the node's memory.
    protected abstract void compacted(long revision);

    /// It is in step again.
    protected void caughtUp() {}
}

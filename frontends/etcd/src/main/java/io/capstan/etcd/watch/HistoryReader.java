package io.capstan.etcd.watch;

import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Place;
import io.capstan.etcd.message.Watch;
import java.util.ArrayList;
import java.util.List;

/// Turns pages of changes into whole revisions. A revision that a page cuts waits for the next one.
final class HistoryReader {
    private Place next;
    private long partialBytes;
    private List<EncodedEvent> partial = new ArrayList<>();

    HistoryReader(long firstRevision) {
        next = Place.startOf(firstRevision);
    }

    Place next() {
        return next;
    }

    /// Everything up to this revision has been returned.
    long revision() {
        return next.revision() - 1;
    }

    /// The memory of the revision that waits for its next page.
    long partialBytes() {
        return partialBytes;
    }

    List<Revision> add(Answer.Changes page) {
        List<Revision> whole = new ArrayList<>();
        for (Watch.Event each : page.events()) {
            EncodedEvent event = new EncodedEvent(each);
            closeBefore(event.kv().modRevision(), whole);
            partial.add(event);
            partialBytes += event.bytes();
        }
        next = page.next();
        closeBefore(next.revision(), whole);
        return whole;
    }

    private void closeBefore(long revision, List<Revision> whole) {
        if (partial.isEmpty() || partial.getFirst().kv().modRevision() >= revision) return;
        whole.add(new Revision(partial.getFirst().kv().modRevision(), partial));
        partialBytes = 0;
        partial = new ArrayList<>();
    }
}

package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The queries that only the gateway makes: pages of a range, changes, and the hash.
final class Reads {
    /// A page ends after this many bytes. With one more change and its predecessor, each of 1.5
    /// MiB, it still fits into the program's output.
    private static final int PAGE_BYTES = 768 << 10;

    /// A page of changes ends after looking at so many, whether they were asked for or not.
    private static final int MAX_EXAMINED = 8192;

    private final ProgramRows rows;
    private final State state;
    private final History history;

    Reads(ProgramRows rows, State state, History history) {
        this.rows = rows;
        this.state = state;
        this.history = history;
    }

    /// The first keys of the range; `more` says whether the page was full.
    Answer.Page page(Kv.RangeRequest request) {
        state.requireReadable(request.revision());
        boolean needsValues = new Selection(request).needsValues();
        List<KeyValue> kvs = new ArrayList<>();
        long[] bytes = {0};
        Bytes next =
                history.scan(
                        request.keys(),
                        request.revision(),
                        ScanLimit.PAGE,
                        change -> {
                            kvs.add(
                                    needsValues
                                            ? history.withValue(change)
                                            : change.kv().withoutValue());
                            bytes[0] += Selection.bytes(kvs.getLast());
                            return bytes[0] < PAGE_BYTES;
                        });
        return new Answer.Page(kvs, bytes[0] >= PAGE_BYTES || !next.isEmpty(), next);
    }

    Answer.Changes changes(Answer.ChangesRequest request) {
        Place from = request.from();
        if (from.revision() < state.released)
            return new Answer.Changes(state.compacted, from, List.of());
        if (from.revision() > state.revision) return new Answer.Changes(0, from, List.of());
        ChangesPage page = new ChangesPage(request);
        if (mayHaveChanged(request.keys(), from))
            history.scanChanges(from, state.revision + 1, page::add);
        return new Answer.Changes(0, page.next, page.events);
    }

    /// Most watchers that return after a long time watch one key, and have missed nothing.
    private boolean mayHaveChanged(Keys keys, Place from) {
        if (!keys.isSingle()) return true;
        Change newest = history.newest(keys.key());
        return newest != null && newest.kv().modRevision() >= from.revision();
    }

    private final class ChangesPage {
        private final Answer.ChangesRequest request;
        private final List<Watch.Event> events = new ArrayList<>();
        private Place next = Place.startOf(state.revision + 1);
        private long bytes;
        private int examined;

        ChangesPage(Answer.ChangesRequest request) {
            this.request = request;
        }

        boolean add(Change change) {
            if (bytes >= PAGE_BYTES || ++examined > rows.scaled(MAX_EXAMINED)) {
                next = change.place();
                return false;
            }
            if (!request.keys().contains(change.kv().key())) return true;
            KeyValue kv = history.withValue(change);
            KeyValue previous = request.wantsPrevious() ? previous(change) : null;
            events.add(Watch.Event.of(kv, previous));
            bytes += Selection.bytes(kv) + (previous == null ? 0 : Selection.bytes(previous));
            return true;
        }

        private @Nullable KeyValue previous(Change change) {
            long before = change.kv().modRevision() - 1;
            if (change.kv().version() == 1) return null;
            Change old = history.at(change, before);
            return old == null ? null : history.withValue(old);
        }
    }

    /// Covers the keys that exist at the revision, so it does not depend on how far compaction is.
    Cluster.HashResponse hash(long revision) {
        if (revision > 0) state.requireReadable(revision);
        if (revision > 0 && revision == state.compacted) throw EtcdError.COMPACTED.exception();
        CRC32C checksum = new CRC32C();
        history.scan(
                Keys.ALL,
                revision > 0 ? revision : state.revision,
                change -> {
                    Protobuf.encode(history.withValue(change)).addTo(checksum);
                    return true;
                });
        return new Cluster.HashResponse(null, (int) checksum.getValue(), state.compacted);
    }
}

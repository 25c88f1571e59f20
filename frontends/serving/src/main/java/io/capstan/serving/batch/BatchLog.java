package io.capstan.serving.batch;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.kernel.cell.RecordedWrites;
import io.capstan.kernel.cell.RecordedWrites.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes writes of cells all take effect, or none. Their writer stores a record of them, and
/// [finishes][#finish] it. Every node [replays][#replay] the records that remain, since any may be
/// cut off. `E` says where a record is.
///
/// Invariants
/// 1. Writing a record twice changes nothing.
/// 2. A write leaves the log only once it is acknowledged. It leaves then even if others must wait,
///    or it would come back after a later deletion is forgotten.
///
/// Cassandra's batch log.
public record BatchLog<E>(Store<E> store) {
    /// How often a node looks for records. For as long, their own writer is still at them.
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /// How the writing of some parts has ended.
    public enum Attempt {
        WRITTEN,
        ROW_FULL,
        UNAVAILABLE
    }

    /// How a front end reaches its records and rows.
    public interface Store<E> {
        /// The record, if it is to be written. A replica that was away may have `seen` one that is
        /// long done.
        Promise<Optional<RecordedWrites>> confirm(E entry, RecordedWrites seen);

        /// It passes over dropped tables.
        Promise<Attempt> write(List<Part> parts);

        /// Whether the parts after this one must wait for it.
        boolean precedesOthers(Part part);

        /// It may fail unnoticed, like [#replace].
        void delete(E entry);

        void replace(E entry, RecordedWrites rest);
    }

    /// Deletes a stored record once its rows are `written`.
    public Promise<Nothing> finish(E entry, Promise<Nothing> written) {
        written.whenDone(_ -> store.delete(entry), _ -> {});
        return written;
    }

    public static boolean isAbandoned(RecordedWrites record, long wallMillis) {
        return Math.abs(wallMillis - record.time()) >= INTERVAL.toMillis();
    }

    /// Tells whether nothing of the record is left to write.
    public Promise<Boolean> replay(E entry, RecordedWrites seen) {
        return store.confirm(entry, seen)
                .then(found -> found.isEmpty() ? Promise.of(true) : complete(entry, found.get()));
    }

    private Promise<Boolean> complete(E entry, RecordedWrites record) {
        return store.write(record.parts())
                .then(attempt ->
                        switch (attempt) {
                            case WRITTEN -> Promise.of(true);
                            case ROW_FULL ->
                                    completeEach(
                                            entry,
                                            record,
                                            record.parts().stream()
                                                    .flatMap(BatchLog::rowByRow)
                                                    .toList());
                            case UNAVAILABLE -> completeEach(entry, record, record.parts());
                        })
                .map(isWritten -> {
                    if (isWritten) store.delete(entry);
                    return isWritten;
                });
    }

    private static Stream<Part> rowByRow(Part part) {
        return part.rows().stream().map(row -> new Part(part.table(), part.role(), List.of(row)));
    }

    private Promise<Boolean> completeEach(E entry, RecordedWrites record, List<Part> all) {
        if (all.size() < 2) return Promise.of(false);
        List<Part> waiting = new ArrayList<>();
        return Promise.forEach(all, part -> writeOrKeep(part, waiting))
                .map(_ -> {
                    if (!waiting.isEmpty() && waiting.size() < all.size())
                        store.replace(entry, new RecordedWrites(record.time(), waiting));
                    return waiting.isEmpty();
                });
    }

    private Promise<Boolean> writeOrKeep(Part part, List<Part> waiting) {
        Promise<Boolean> written =
                waiting.stream().anyMatch(store::precedesOthers)
                        ? Promise.of(false)
                        : store.write(List.of(part)).map(attempt -> attempt == Attempt.WRITTEN);
        return written.map(isWritten -> {
            if (!isWritten) waiting.add(part);
            return isWritten;
        });
    }
}

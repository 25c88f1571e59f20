package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.Row;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The keys at any revision since the last compaction, during one run of the program.
///
/// Invariants
/// 1. All changes of one run have the revision after [State#revision], which [#commit] makes
///    current.
/// 2. Of each key, the history holds all changes from [State#released] on, and the last one before
///    it unless that is a deletion, or was replaced at that revision.
/// 3. A key's newest change is either among the current ones or in the [#archive].
final class History {
    /// Each step of a compaction looks at so many changes; a deadline starts the next.
    private static final int SWEEP_STEP = 256;

    private static final int PART_BYTES = RequestLimits.MAX_VALUE_BYTES;

    private final ProgramRows rows;
    private final State state;

    History(ProgramRows rows, State state) {
        this.rows = rows;
        this.state = state;
    }

    /// The revision that includes the changes of this run.
    long latest() {
        boolean isOwn = state.order > 0 && state.deletion == null && state.migration == 0;
        return isOwn ? state.revision + 1 : state.revision;
    }

    void commit() {
        state.revision = latest();
        state.order = 0;
    }

    /// The key's last change, which may be a deletion.
    @Nullable Change newest(Bytes key) {
        Change newest = read(RowKeys.newest(key));
        return newest == null && state.archived > 0 ? read(RowKeys.archived(key)) : newest;
    }

    /// The put that is in effect at `revision`, looking back from a later change.
    @Nullable Change at(@Nullable Change later, long revision) {
        Change change = later;
        while (change != null && change.kv().modRevision() > revision) {
            Place place = change.towards(revision);
            change = place.equals(Place.NONE) ? null : read(RowKeys.history(place));
        }
        return change != null && change.kv().exists() ? change : null;
    }

    /// Passes the keys that exist at `revision` to `visitor`, in order, until it returns false.
    void scan(Keys keys, long revision, Predicate<Change> visitor) {
        var _ = scan(keys, revision, ScanLimit.NONE, visitor);
    }

    /// The same within a limit. If that ends the scan, it returns the key at which to go on, and
    /// otherwise nothing. It passes at least one key.
    Bytes scan(Keys keys, long revision, ScanLimit limit, Predicate<Change> visitor) {
        Bytes[] next = {Bytes.EMPTY};
        if (keys.isSingle()) {
            Change change = at(newest(keys.key()), revision);
            boolean _ = change != null && visitor.test(change);
        } else if (!keys.isEmpty()) {
            scanNewest(
                    keys,
                    revision,
                    row -> {
                        Change newest = Change.decode(row.value());
                        Change change = at(newest, revision);
                        if (change != null && !visitor.test(change)) return false;
                        if (state.isUpgraded && limit.isReachedBy(rows))
                            next[0] = newest.kv().key().concat(Keys.ZERO);
                        return next[0].isEmpty();
                    });
        }
        return next[0];
    }

    private void scanNewest(Keys keys, long revision, Predicate<Row> visitor) {
        if (revision >= state.archived) rows.scan(RowKeys.newest(keys), visitor);
        else new MergedScan(rows, RowKeys.newest(keys), RowKeys.archived(keys)).run(visitor);
    }

    /// Moves the first deleted keys of a range to rows that only ranges of the past examine.
    /// Returns the key at which to go on, or nothing.
    Bytes archive(Keys keys) {
        Bytes[] next = {Bytes.EMPTY};
        if (keys.isEmpty()) return next[0];
        rows.scan(
                RowKeys.newest(keys),
                row -> {
                    KeyValue kv = Change.decode(row.value()).kv();
                    if (!kv.exists()) {
                        rows.delete(row.key());
                        rows.put(RowKeys.archived(kv.key()), row.value());
                        state.archived = Math.max(state.archived, kv.modRevision());
                    }
                    if (ScanLimit.DELETION.isReachedBy(rows)) next[0] = kv.key().concat(Keys.ZERO);
                    return next[0].isEmpty();
                });
        return next[0];
    }

    private void removeFromArchive(Change newest) {
        if (!newest.kv().exists() && newest.kv().modRevision() <= state.archived)
            rows.delete(RowKeys.archived(newest.kv().key()));
    }

    void scanChanges(Place from, long untilRevision, Predicate<Change> visitor) {
        if (from.revision() < untilRevision)
            rows.scan(
                    RowKeys.history(from, untilRevision),
                    row -> visitor.test(Change.decode(row.value())));
    }

    KeyValue withValue(Change change) {
        KeyValue kv = change.kv();
        if (change.isInline()) return kv;
        Bytes value = part(change, 0);
        for (int part = 1; value.length() < change.valueBytes(); part++)
            value = value.concat(part(change, part));
        return new KeyValue(
                kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), value, kv.lease());
    }

    private Bytes part(Change change, int number) {
        return rows.value(RowKeys.valuePart(change.place(), number)).orElseThrow();
    }

    void put(@Nullable Change newest, Bytes key, Bytes value, long lease) {
        long revision = state.revision + 1;
        KeyValue old = newest != null && newest.kv().exists() ? newest.kv() : null;
        long created = old == null ? revision : old.createRevision();
        append(
                newest,
                new KeyValue(
                        key, created, revision, old == null ? 1 : old.version() + 1, value, lease));
    }

    void delete(Change newest) {
        append(newest, KeyValue.deleted(newest.kv().key(), state.revision + 1));
    }

    void append(@Nullable Change newest, KeyValue kv) {
        Change change = Change.after(newest, kv, state.order++);
        Bytes encoded = change.encode();
        if (newest != null) removeFromArchive(newest);
        rows.put(RowKeys.newest(kv.key()), encoded);
        rows.put(RowKeys.history(change.place()), encoded);
        for (int from = 0; !change.isInline() && from < change.valueBytes(); from += PART_BYTES)
            rows.put(
                    RowKeys.valuePart(change.place(), from / PART_BYTES),
                    kv.value().slice(from, Math.min(change.valueBytes(), from + PART_BYTES)));
        moveAttachment(kv.key(), newest == null ? 0 : newest.kv().lease(), kv.lease());
        state.bytes += change.bytes();
    }

    private void moveAttachment(Bytes key, long from, long to) {
        if (from == to) return;
        if (from != 0) rows.delete(RowKeys.attachment(from, key));
        if (to != 0) rows.put(RowKeys.attachment(to, key), Bytes.EMPTY);
    }

    /// Takes one step of compaction, and returns whether another is needed.
    boolean sweep() {
        // Deleting keys and compacting at that revision must free their values: without space, no
        // put can make a later revision.
        long until = state.isUpgraded && state.released > 0 ? state.released + 1 : state.released;
        List<Change> passed = new ArrayList<>();
        scanChanges(
                state.swept,
                until,
                change -> passed.add(change) && passed.size() < rows.scaled(SWEEP_STEP));
        passed.forEach(this::removeReplacedBy);
        boolean isMore = passed.size() == rows.scaled(SWEEP_STEP);
        state.swept = isMore ? passed.getLast().place().next() : Place.startOf(until);
        return isMore;
    }

    private void removeReplacedBy(Change change) {
        Change replaced =
                change.earlier().isEmpty() ? null : read(RowKeys.history(change.previous()));
        if (replaced != null && replaced.kv().modRevision() < state.released) remove(replaced);
        if (change.kv().exists() || change.kv().modRevision() == state.released) return;
        remove(change);
        Change newest = newest(change.kv().key());
        if (newest == null || !newest.place().equals(change.place())) return;
        rows.delete(RowKeys.newest(change.kv().key()));
        removeFromArchive(newest);
    }

    private void remove(Change change) {
        rows.delete(RowKeys.history(change.place()));
        for (int from = 0; !change.isInline() && from < change.valueBytes(); from += PART_BYTES)
            rows.delete(RowKeys.valuePart(change.place(), from / PART_BYTES));
        state.bytes -= change.bytes();
    }

    private @Nullable Change read(Bytes rowKey) {
        return rows.value(rowKey).map(Change::decode).orElse(null);
    }
}

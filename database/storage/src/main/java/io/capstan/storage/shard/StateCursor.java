package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Walks over all rows of a shard's state as if they lay in one space, whatever its [StateLayout].
/// Keys begin with their section. Of a shared row space it shows only the shard's own range, and of
/// several outcomes of a transaction the one that counts.
final class StateCursor implements KvStore.Cursor {
    /// The keys in [from, until) of these spaces.
    private record Part(List<Bytes> spaces, Bytes from, Bytes until) {}

    private static final Bytes END = key((byte) 0xff);

    private final KvStore.View view;
    private final Bytes start;
    private final ArrayDeque<Part> parts = new ArrayDeque<>();

    /// The cursors of the present part that are on a row.
    private final List<KvStore.Cursor> open = new ArrayList<>();

    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;

    /// Begins at the key `start`. Leaves out the outcomes of transactions that began before
    /// `outcomesSinceMillis`, and the [BriefCommits] that the state has forgotten.
    StateCursor(
            KvStore.View view,
            StateLayout layout,
            KeyRange range,
            Bytes start,
            long outcomesSinceMillis) {
        this.view = view;
        this.start = start;
        VersionSpan rows = new VersionSpan(layout.versions(), range);
        List<Bytes> own = List.of(layout.ownSpace());
        Bytes since = Bytes.ofLong(outcomesSinceMillis);
        Bytes groups = key(StoreKeys.GROUPED_COMMITS);
        Bytes outcomes = key(StoreKeys.OUTCOMES);
        parts.add(new Part(own, Bytes.EMPTY, groups));
        parts.add(
                new Part(
                        layout.outcomeSpaces(),
                        groups.concat(since),
                        groups.concat(BriefCommits.PREFIX)));
        parts.add(
                new Part(
                        layout.outcomeSpaces(),
                        groups.concat(firstBriefCommit(view, layout)),
                        groups.prefixEnd()));
        parts.add(new Part(own, groups.prefixEnd(), key(StoreKeys.LAYOUT)));
        parts.add(new Part(own, key(StoreKeys.LAYOUT).prefixEnd(), outcomes));
        parts.add(new Part(layout.outcomeSpaces(), outcomes.concat(since), outcomes.prefixEnd()));
        parts.add(new Part(own, outcomes.prefixEnd(), key(StoreKeys.VERSIONS)));
        parts.add(
                new Part(List.of(layout.rowSpace()), inSpace(rows.from()), inSpace(rows.until())));
        parts.add(new Part(own, key(StoreKeys.VERSIONS).prefixEnd(), END));
    }

    private static Bytes firstBriefCommit(KvStore.View view, StateLayout layout) {
        return view.get(layout.section(StoreKeys.APPLIED))
                .map(applied -> BriefCommits.firstKeptKey(AppliedState.decode(applied).stamp()))
                .orElse(BriefCommits.PREFIX);
    }

    private static Bytes key(byte section) {
        return Bytes.wrap(new byte[] {section});
    }

    private static Bytes inSpace(Bytes storeKey) {
        return storeKey.slice(StoreKeys.SPACE, storeKey.length());
    }

    @Override
    public boolean next() {
        while (open.isEmpty()) {
            if (parts.isEmpty()) return false;
            open(parts.remove());
        }
        key = inSpace(open.getFirst().key());
        value = open.getFirst().value();
        for (int i = 1; i < open.size(); i++) takeIfNotLater(open.get(i));
        open.removeIf(each -> isOnKey(each) && !advance(each));
        return true;
    }

    private void takeIfNotLater(KvStore.Cursor cursor) {
        Bytes its = inSpace(cursor.key());
        if (its.compareTo(key) > 0) return;
        value = its.equals(key) ? outcomeThatCounts(value, cursor.value()) : cursor.value();
        key = its;
    }

    private void open(Part part) {
        Bytes from = start.compareTo(part.from()) > 0 ? start : part.from();
        if (from.compareTo(part.until()) >= 0) return;
        for (Bytes space : part.spaces()) {
            KvStore.Cursor cursor = view.scan(space.concat(from), space.concat(part.until()));
            if (advance(cursor)) open.add(cursor);
        }
    }

    private boolean isOnKey(KvStore.Cursor cursor) {
        return inSpace(cursor.key()).equals(key);
    }

    /// Closes the cursor at its end.
    private static boolean advance(KvStore.Cursor cursor) {
        if (cursor.next()) return true;
        cursor.close();
        return false;
    }

    /// Only single outcomes can occur twice: a group has the key of a commit, which happens once.
    private static Bytes outcomeThatCounts(Bytes one, Bytes other) {
        return OutcomeRecord.decode(one).or(OutcomeRecord.decode(other)).encode();
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public Bytes value() {
        return value;
    }

    @Override
    public void close() {
        open.forEach(KvStore.Cursor::close);
        open.clear();
        parts.clear();
    }
}

package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.RecoveredState;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The log of one replica, as far as it is in memory: the terms of all entries, the newest entries,
/// and how much of the log would survive a crash.
///
/// Invariants
/// 1. `previousIndex <= durable <= written <= lastIndex`; terms never fall along the log.
/// 2. The entries in memory are a suffix of the log, and contain every entry that is not durable.
/// 3. `durable` covers only what the disk holds now. A truncation shortens every write in progress,
///    so that a late [#persisted] of overwritten entries acknowledges nothing, even if an entry
///    with the same index and term was appended again in between.
///
/// Memory is bounded by [#CACHE_ENTRIES], [#CACHE_BYTES] and [#CACHE_MILLIS]. At a limit, the
/// oldest entries that are durable and handed to the state machine are evicted, and read from disk
/// again if a slow follower needs them.
///
/// Raft thesis 3.5 (log matching), 10.2.1 (writing in parallel).
public final class EntryLog {
    public static final int CACHE_ENTRIES = 8192;
    public static final int CACHE_BYTES = 2 << 20;

    /// Before the newest entry. Otherwise a thousand shards with few writes would fill gigabytes.
    public static final int CACHE_MILLIS = 30_000;

    /// A write in progress: all entries up to `last`, whose term is `term`, are durable once
    /// `ticket` is.
    private record PendingWrite(long ticket, long last, long term) {}

    private long previousIndex;
    private long previousTerm;
    private long lastIndex;
    private long lastTerm;
    private long written;
    private long durable;
    private HybridTime lastStamp;
    private boolean stampKnown;

    private long[] runTerms = new long[4];
    private long[] runStarts = new long[4];
    private int runs;

    private @Nullable Entry[] ring = new Entry[64];
    private @Nullable Command[] proposed = new Command[64];
    private long cacheFirst;
    private long cacheBytes;
    private boolean keepsAll;

    private final ArrayDeque<PendingWrite> writes = new ArrayDeque<>();

    public EntryLog(RecoveredState recovered, HybridTime floor) {
        previousIndex = recovered.previousIndex();
        previousTerm = recovered.previousTerm();
        for (RecoveredState.TermStart start : recovered.terms())
            addRun(start.term(), start.index());
        lastIndex = recovered.lastIndex();
        lastTerm = runs == 0 ? previousTerm : runTerms[runs - 1];
        written = lastIndex;
        durable = lastIndex;
        cacheFirst = lastIndex + 1;
        lastStamp = floor;
        stampKnown = lastIndex == previousIndex;
    }

    public long previousIndex() {
        return previousIndex;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    public long durable() {
        return durable;
    }

    /// No entry in the log has a later timestamp, once [#stampKnown].
    public HybridTime lastStamp() {
        return lastStamp;
    }

    /// False after a restart until the last entry has been read: a leader must use later
    /// timestamps.
    public boolean stampKnown() {
        return stampKnown;
    }

    public void learnStamp(HybridTime stamp) {
        lastStamp = HybridTime.max(lastStamp, stamp);
        stampKnown = true;
    }

    /// The term of the entry at `index`, or -1 if it is unknown.
    public long termAt(long index) {
        if (index == lastIndex) return lastTerm;
        if (index < previousIndex || index > lastIndex) return -1;
        if (index == previousIndex) return previousTerm;
        int run = runs - 1;
        while (runStarts[run] > index) run--;
        return runTerms[run];
    }

    /// Whether a log ending with (`index`, `term`) is at least as up to date as this one. Thesis
    /// 3.6.1.
    public boolean isNotAheadOf(long index, long term) {
        return term > lastTerm || (term == lastTerm && index >= lastIndex);
    }

    /// The largest index up to `index` whose term is at most `term`; [#previousIndex] if there is
    /// none in the log.
    public long backOff(long index, long term) {
        long at = Math.min(index, lastIndex);
        while (at > previousIndex && termAt(at) > term) at = runStartOf(at) - 1;
        return Math.max(at, previousIndex);
    }

    private long runStartOf(long index) {
        int run = runs - 1;
        while (runStarts[run] > index) run--;
        return runStarts[run];
    }

    /// Appends the next entry. `command`: its command, if it was proposed here.
    public void append(Entry entry, @Nullable Command command) {
        Invariant.check(
                entry.index() == lastIndex + 1,
                "entry %s does not follow %s",
                entry.index(),
                lastIndex);
        Invariant.check(
                entry.term() >= lastTerm, "term %s follows term %s", entry.term(), lastTerm);
        if (runs == 0 || entry.term() > runTerms[runs - 1]) addRun(entry.term(), entry.index());
        lastIndex = entry.index();
        lastTerm = entry.term();
        lastStamp = HybridTime.max(lastStamp, entry.stamp());
        if (lastIndex - cacheFirst >= ring.length) grow();
        ring[slot(lastIndex)] = entry;
        proposed[slot(lastIndex)] = command;
        cacheBytes += entry.weight();
    }

    /// Removes every entry from `from` on.
    public void truncateFrom(long from) {
        Invariant.check(from > previousIndex, "truncation at %s of %s", from, previousIndex);
        for (long at = Math.max(from, cacheFirst); at <= lastIndex; at++) forget(at);
        lastIndex = from - 1;
        cacheFirst = Math.min(cacheFirst, from);
        while (runs > 0 && runStarts[runs - 1] >= from) runs--;
        lastTerm = runs == 0 ? previousTerm : runTerms[runs - 1];
        written = Math.min(written, lastIndex);
        durable = Math.min(durable, lastIndex);
        clipWrites();
    }

    /// Shortens the writes in progress, so that they acknowledge no removed entry.
    private void clipWrites() {
        while (!writes.isEmpty() && writes.getLast().last() > lastIndex) {
            PendingWrite last = writes.removeLast();
            PendingWrite before = writes.peekLast();
            long covered = before == null ? durable : before.last();
            if (lastIndex > covered)
                writes.addLast(new PendingWrite(last.ticket(), lastIndex, lastTerm));
        }
    }

    public boolean hasUnwritten() {
        return written < lastIndex;
    }

    /// The entries that are not being written yet. The caller writes them and then calls [#wrote].
    public List<Entry> unwritten() {
        return slice(written + 1, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /// Everything up to the last entry is durable once this ticket is.
    public void wrote(long ticket) {
        written = lastIndex;
        writes.addLast(new PendingWrite(ticket, lastIndex, lastTerm));
    }

    /// All tickets up to this one are durable. Returns whether more of the log became so.
    public boolean persisted(long ticket) {
        long before = durable;
        while (!writes.isEmpty() && writes.getFirst().ticket() <= ticket) {
            PendingWrite write = writes.removeFirst();
            Invariant.check(
                    termAt(write.last()) == write.term(),
                    "a write of %s/%s acknowledges an overwritten entry",
                    write.term(),
                    write.last());
            durable = write.last();
        }
        return durable > before;
    }

    /// The ticket after which `index` is durable; 0 if it already is.
    public long ticketCovering(long index) {
        if (index <= durable) return 0;
        for (PendingWrite write : writes) if (write.last() >= index) return write.ticket();
        throw new IllegalStateException("entry " + index + " was never given to the disk");
    }

    public boolean isCached(long index) {
        return index >= cacheFirst && index <= lastIndex;
    }

    public @Nullable Entry entry(long index) {
        return isCached(index) ? ring[slot(index)] : null;
    }

    /// The command that was proposed here as this entry, or null.
    public @Nullable Command proposedAt(long index) {
        return isCached(index) ? proposed[slot(index)] : null;
    }

    public void forgetProposal(long index) {
        if (isCached(index)) proposed[slot(index)] = null;
    }

    /// Cached entries from `from` on, within these limits, but at least one.
    public List<Entry> slice(long from, int maxEntries, int maxBytes) {
        int count = (int) Math.min(maxEntries, lastIndex - from + 1);
        @Nullable Entry[] some = new Entry[count];
        long bytes = 0;
        int taken = 0;
        for (; taken < count; taken++) {
            Entry entry = ring[slot(from + taken)];
            Invariant.check(entry != null && entry.index() == from + taken, "cache at %s", from);
            bytes += entry == null ? 0 : entry.weight();
            if (taken > 0 && bytes > maxBytes) break;
            some[taken] = entry;
        }
        return listOf(some, taken);
    }

    @SuppressWarnings("NullAway") // every element up to `taken` was checked not to be null
    private static List<Entry> listOf(@Nullable Entry[] some, int taken) {
        return List.of(taken == some.length ? some : Arrays.copyOf(some, taken));
    }

    /// Takes the last entries of the log back into memory, which holds none after a restart.
    public void restore(List<Entry> tail) {
        Invariant.check(
                cacheFirst > lastIndex && tail.getLast().index() == lastIndex,
                "%s restores up to %s",
                this,
                tail.getLast());
        while (tail.size() > ring.length) grow();
        cacheFirst = tail.getFirst().index();
        for (Entry entry : tail) {
            ring[slot(entry.index())] = entry;
            cacheBytes += entry.weight();
        }
    }

    /// Evicts entries beyond the memory limits, but none after `keepAfter`.
    public void evict(long keepAfter) {
        if (keepsAll) return;
        long until = Math.min(keepAfter, durable);
        while (cacheFirst <= until && isBeyondLimits()) forget(cacheFirst++);
    }

    private boolean isBeyondLimits() {
        return cacheBytes > CACHE_BYTES
                || lastIndex - cacheFirst >= CACHE_ENTRIES
                || millisOf(lastIndex) - millisOf(cacheFirst) > CACHE_MILLIS;
    }

    private long millisOf(long cachedIndex) {
        return Objects.requireNonNull(entry(cachedIndex)).stamp().millis();
    }

    /// For a log that is on no disk: entries leave memory only when they are compacted.
    public void keepAllInMemory() {
        keepsAll = true;
    }

    /// The weight of the entries in memory.
    public long cachedBytes() {
        return cacheBytes;
    }

    /// The number of entries in memory.
    public long cachedEntries() {
        return lastIndex - cacheFirst + 1;
    }

    /// Removes the entries up to `upTo` from the beginning of the log.
    public void compact(long upTo) {
        Invariant.check(upTo <= durable, "compaction to %s beyond durable %s", upTo, durable);
        previousTerm = termAt(upTo);
        previousIndex = upTo;
        while (cacheFirst <= upTo && cacheFirst <= lastIndex) forget(cacheFirst++);
        int gone = 0;
        while (gone + 1 < runs && runStarts[gone + 1] <= upTo + 1) gone++;
        if (lastIndex == upTo) gone = runs;
        runs -= gone;
        System.arraycopy(runTerms, gone, runTerms, 0, runs);
        System.arraycopy(runStarts, gone, runStarts, 0, runs);
    }

    /// Starts an empty log after an installed snapshot.
    public void reset(long index, long term, HybridTime floor) {
        for (long at = cacheFirst; at <= lastIndex; at++) forget(at);
        previousIndex = index;
        previousTerm = term;
        lastIndex = index;
        lastTerm = term;
        written = index;
        durable = index;
        cacheFirst = index + 1;
        runs = 0;
        writes.clear();
        learnStamp(floor);
    }

    public void checkInvariants() {
        Invariant.check(
                previousIndex <= durable, "log starts at %s, durable %s", previousIndex, durable);
        Invariant.check(durable <= written, "durable %s, written %s", durable, written);
        Invariant.check(written <= lastIndex, "written %s, last %s", written, lastIndex);
        Invariant.check(
                cacheFirst <= durable + 1, "cache from %s, durable %s", cacheFirst, durable);
    }

    private void addRun(long term, long index) {
        if (runs == runTerms.length) {
            runTerms = Arrays.copyOf(runTerms, runs * 2);
            runStarts = Arrays.copyOf(runStarts, runs * 2);
        }
        runTerms[runs] = term;
        runStarts[runs++] = index;
    }

    private int slot(long index) {
        return (int) (index & (ring.length - 1));
    }

    private void forget(long index) {
        int slot = slot(index);
        Entry entry = ring[slot];
        if (entry != null) cacheBytes -= entry.weight();
        ring[slot] = null;
        proposed[slot] = null;
    }

    private void grow() {
        @Nullable Entry[] entries = new Entry[ring.length * 2];
        @Nullable Command[] commands = new Command[ring.length * 2];
        for (long at = cacheFirst; at < lastIndex; at++) {
            int to = (int) (at & (entries.length - 1));
            entries[to] = ring[slot(at)];
            commands[to] = proposed[slot(at)];
        }
        ring = entries;
        proposed = commands;
    }

    @Override
    public String toString() {
        return "(" + previousIndex + ", " + lastIndex + "] durable " + durable;
    }
}

package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows that the next pass of a [ShardGc] must visit. It lives in memory, so a state that was
/// just opened begins with all rows, unless it has a [CleanMark].
///
/// Invariant: a row that is left out has at most one version, which is no deletion and never
/// expires. In a leaderless table it [is clean][MergedRows#isClean].
final class RowsToClean {
    /// All keys that begin with the same so many bytes count as one.
    private static final int MAX_KEY_BYTES = 64;

    /// More would take over a millisecond to sort or merge.
    private static final int MAX_BYTES = 768 << 10;

    /// A few runs of this length would exceed the limit, and be joined anyway.
    private static final int MIN_KEYS_OF_RUN = 2_048;

    /// A smaller block is not worth a walk over the rows that may lie between its own.
    private static final int MIN_KEYS_OF_BLOCK = 256;

    /// Keeps a run within one SQL table or index.
    private static final int MIN_EQUAL_BITS_OF_RUN = 32;

    private static final int UNSORTED_KEY_OVERHEAD = 56;
    private static final RowRanges ALL =
            new RowRanges(
                    List.of(
                            Bytes.EMPTY,
                            Bytes.wrap(HexFormat.of().parseHex("ff".repeat(MAX_KEY_BYTES)))));

    private List<Bytes> unsorted = new ArrayList<>();
    private int unsortedBytes;
    private RowRanges noted = ALL;

    /// From the first to the last row of the latest blocks, which are not noted yet.
    private @Nullable KeyRange run;

    /// Those of the last pass until it ends, because it may be given up.
    private RowRanges inPass = RowRanges.NONE;

    /// For each of the three collections.
    private int maxBytes = MAX_BYTES / 3;

    /// Beyond this, it joins neighbours, and so includes the rows between them.
    void limitTo(int bytes) {
        maxBytes = Math.min(bytes, MAX_BYTES) / 3;
    }

    /// The form in which the ranges have a routing key.
    static Bytes shortened(Bytes routingKey) {
        return routingKey.length() > MAX_KEY_BYTES
                ? routingKey.slice(0, MAX_KEY_BYTES)
                : routingKey;
    }

    void add(Bytes routingKey) {
        Bytes key = shortened(routingKey);
        if (noted.contains(key)) return;
        unsorted.add(key.compact());
        unsortedBytes += UNSORTED_KEY_OVERHEAD + key.length();
        if (unsortedBytes > maxBytes) sort();
    }

    /// A long ascending run, as from a load, is noted as one range.
    void addAll(List<Bytes> routingKeys) {
        int start = 0;
        for (int end = 1; end <= routingKeys.size(); end++) {
            Bytes last = routingKeys.get(end - 1);
            if (end < routingKeys.size() && continuesRun(last, routingKeys.get(end))) continue;
            if (end - start >= MIN_KEYS_OF_RUN) add(new KeyRange(routingKeys.get(start), last));
            else routingKeys.subList(start, end).forEach(this::add);
            start = end;
        }
    }

    /// Blocks that follow each other are noted as one range too.
    void addAll(LoadedVersions block) {
        if (block.size() < MIN_KEYS_OF_BLOCK || !continuesRun(block.firstRow(), block.lastRow())) {
            for (int i = 0; i < block.size(); i++) add(block.puts().key(i));
            return;
        }
        if (run != null && !continuesRun(run.until(), block.firstRow())) endRun();
        run =
                new KeyRange(
                        run == null ? block.firstRow().compact() : run.from(),
                        block.lastRow().compact());
    }

    private void endRun() {
        if (run != null) add(run);
        run = null;
    }

    private static boolean continuesRun(Bytes last, Bytes next) {
        return last.compareTo(next) < 0 && RowRanges.equalBits(last, next) >= MIN_EQUAL_BITS_OF_RUN;
    }

    /// With both bounds.
    void add(KeyRange keys) {
        noted =
                withinLimit(
                        noted.union(
                                new RowRanges(
                                        List.of(shortened(keys.from()), shortened(keys.until())))));
    }

    private void sort() {
        Collections.sort(unsorted);
        noted = withinLimit(noted.union(RowRanges.ofKeys(unsorted)));
        unsorted = new ArrayList<>();
        unsortedBytes = 0;
    }

    private RowRanges withinLimit(RowRanges ranges) {
        return ranges.bytes() > maxBytes && ranges.count() > 1
                ? withinLimit(ranges.coarser())
                : ranges;
    }

    /// The pass must [#add] the rows again that it leaves unfinished.
    RowRanges beginPass() {
        endRun();
        sort();
        inPass = withinLimit(inPass.union(noted));
        noted = RowRanges.NONE;
        return inPass;
    }

    boolean isEmpty() {
        return run == null && unsorted.isEmpty() && noted.count() == 0 && inPass.count() == 0;
    }

    void endPass() {
        inPass = RowRanges.NONE;
    }
}

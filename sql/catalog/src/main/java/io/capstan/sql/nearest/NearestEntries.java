package io.capstan.sql.nearest;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.nearest.ListProgram.Candidate;
import io.capstan.sql.relation.SearchRadius;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One search in a [VectorIndex]. It hands out, in batches, the rows that may lie within the
/// [SearchRadius], which shrinks as the query accepts rows.
///
/// It reads the lists in the order of their centres' scores, and reads more for as long as the last
/// ones have still held near rows. So a query in a sparse region, or with a filter that keeps few
/// rows, reads more lists by itself.
public final class NearestEntries {
    /// Reads the index.
    public interface Lists {
        /// Starts a scan of the ranges, which ascend. The supplier gives null at its end.
        Supplier<RangeScan.@Nullable Result> scan(List<KeyRange> ranges, ScanProgram program);
    }

    /// With the usual effort, a search reads at least the square root of the lists, times this.
    private static final double LEAST_LISTS_PER_ROOT = 2;

    /// The first round reads this share of those. It finds a radius, by which the shards can then
    /// leave out most entries.
    private static final double FIRST_SHARE = 0.15;

    /// With the usual effort, it ends once the last half of the lists that it has read holds no
    /// more than this share of the near rows.
    private static final double MAX_LATE_SHARE = 0.07;

    /// With fewer near rows, as for `LIMIT 1`, so many of the best entries stand for them.
    private static final int LEAST_JUDGED_ROWS = 10;

    /// While the radius is unknown, it fetches at most one in so many of the entries that it has
    /// read.
    private static final int ENTRIES_PER_FETCH = 8;

    /// A scan of the table reads so many rows for the price of fetching one.
    private static final int SCANNED_ROWS_PER_FETCH = 8;

    /// It never gives up for the sake of fewer fetches.
    private static final int FEW_FETCHES = 512;

    private static final int MAX_BATCH_ROWS = 1024;
    private static final int CANDIDATE_BYTES = 96;

    /// Lists that have so many times their expected rows, and some more, need new centres.
    private static final int MAX_GROWTH = 3;

    private static final int FEW_ENTRIES = 256;

    private final VectorIndex index;
    private final Lists lists;
    private final SearchRadius radius;
    private final double effort;
    private final long maxBytes;
    private final ScoreEstimates estimates;
    private final int[] listsByRank;
    private final int[] ranksOfLists;
    private final int leastLists;
    private final PriorityQueue<Candidate> waiting = new PriorityQueue<>();
    private final List<Candidate> fetched = new ArrayList<>();

    /// Those with the lowest estimates; the worst of them first.
    private final PriorityQueue<Candidate> best =
            new PriorityQueue<>(Comparator.comparingDouble(Candidate::estimate).reversed());

    private int readLists;
    private long readEntries;
    private long expectedEntries;
    private long expectedRows;

    /// `effort` is 1 by default. Beyond `maxBytes` of entries it abandons the radius.
    public NearestEntries(
            VectorIndex index,
            Lists lists,
            Object query,
            SearchRadius radius,
            double effort,
            long maxBytes) {
        this.index = index;
        this.lists = lists;
        this.radius = radius;
        this.effort = effort;
        this.maxBytes = maxBytes;
        estimates = ScoreEstimates.of(index, query);
        listsByRank = new int[index.centres().count()];
        ranksOfLists = new int[listsByRank.length];
        leastLists = (int) Math.ceil(LEAST_LISTS_PER_ROOT * effort * Math.sqrt(listsByRank.length));
        rankLists();
        radius.hold(estimates.sizeBytes());
    }

    private void rankLists() {
        long[] sorted = new long[listsByRank.length];
        for (int list = 0; list < sorted.length; list++) {
            int bits = Float.floatToIntBits(estimates.ofCentre(list));
            int inOrderOfFloats = bits < 0 ? bits ^ Integer.MAX_VALUE : bits;
            sorted[list] = (long) inOrderOfFloats << Integer.SIZE | list;
            expectedRows += index.centres().expectedRows(list);
        }
        Arrays.sort(sorted);
        for (int rank = 0; rank < sorted.length; rank++) {
            listsByRank[rank] = (int) sorted[rank];
            ranksOfLists[listsByRank[rank]] = rank;
        }
    }

    /// The values of the next entries, most promising first; none at the end. The caller must have
    /// shown the query the earlier ones.
    public List<Bytes> nextBatch() {
        if (isHopeless()) radius.abandon();
        double limit = index.metric().scoreOf(radius.distance());
        int size = Math.min(MAX_BATCH_ROWS, Math.max(fetched.size(), 2 * radius.wantedRows() + 8));
        while (!radius.isAbandoned() && readLists < listsByRank.length && needsLists(limit, size))
            readMoreLists(limit);
        List<Bytes> batch = new ArrayList<>();
        while (!radius.isAbandoned() && batch.size() < size && hasCandidateWithin(limit)) {
            fetched.add(waiting.remove());
            batch.add(fetched.getLast().pointer());
        }
        return batch;
    }

    /// Whether a scan of the table would be cheaper, to judge by the share of rows that have
    /// passed.
    private boolean isHopeless() {
        double needed = 2.0 * fetched.size() * (radius.wantedRows() + 1) / (radius.foundRows() + 1);
        return fetched.size() > FEW_FETCHES
                && needed * SCANNED_ROWS_PER_FETCH > Math.max(expectedRows, readEntries);
    }

    private boolean hasCandidateWithin(double limit) {
        return !waiting.isEmpty() && waiting.element().bound() <= limit;
    }

    private boolean needsLists(double limit, int batchSize) {
        if (radius.foundRows() < radius.wantedRows())
            return (readLists < leastLists && !fetched.isEmpty())
                    || readEntries < (long) ENTRIES_PER_FETCH * (fetched.size() + batchSize);
        if (readLists < leastLists) return true;
        if (hasCandidateWithin(limit)) return false;
        List<Candidate> within =
                fetched.stream().filter(candidate -> candidate.estimate() <= limit).toList();
        Collection<Candidate> near =
                radius.wantedRows() < LEAST_JUDGED_ROWS && within.size() < best.size()
                        ? best
                        : within;
        long late =
                near.stream()
                        .filter(candidate -> 2 * ranksOfLists[candidate.list()] >= readLists)
                        .count();
        return late * effort > MAX_LATE_SHARE * near.size();
    }

    private void readMoreLists(double limit) {
        int until =
                readLists == 0
                        ? (int) Math.ceil(FIRST_SHARE * leastLists)
                        : Math.max(leastLists, readLists + Math.ceilDiv(readLists, 2));
        int[] next =
                Arrays.stream(listsByRank, readLists, Math.min(listsByRank.length, until))
                        .sorted()
                        .toArray();
        readLists += next.length;
        for (int list : next) expectedEntries += index.centres().expectedRows(list);
        float judged =
                best.size() < LEAST_JUDGED_ROWS
                        ? Float.POSITIVE_INFINITY
                        : best.element().estimate();
        var program = new ListProgram(estimates, Math.max(judged, Math.nextUp((float) limit)));
        var results =
                lists.scan(
                        Arrays.stream(next).mapToObj(index::rangeOf).toList(),
                        new ScanProgram(program.code(next), false, List.of()));
        for (var result = results.get(); result != null; result = results.get()) {
            readEntries += program.forEachCandidate(result, this::add);
            if (radius.heldBytes() <= maxBytes) continue;
            radius.abandon();
            return;
        }
    }

    private void add(Candidate candidate) {
        waiting.add(candidate);
        radius.hold(CANDIDATE_BYTES + candidate.pointer().length());
        if (!Float.isFinite(candidate.estimate())) return;
        if (best.size() == LEAST_JUDGED_ROWS && candidate.estimate() >= best.element().estimate())
            return;
        best.add(candidate);
        if (best.size() > LEAST_JUDGED_ROWS) best.remove();
    }

    public int readLists() {
        return readLists;
    }

    public long readEntries() {
        return readEntries;
    }

    /// Whether the lists that it has read were much longer than when their centres were chosen.
    public boolean foundOutgrownLists() {
        return readEntries > MAX_GROWTH * expectedEntries + FEW_ENTRIES;
    }
}

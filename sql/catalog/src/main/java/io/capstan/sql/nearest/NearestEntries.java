package io.capstan.sql.nearest;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.relation.SearchRadius;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;

/// One search in a [VectorIndex]. It hands out, in batches, the rows that may lie within the
/// [SearchRadius], which shrinks as the query accepts rows.
///
/// It reads the lists in the order of their centres' scores, and reads more for as long as the last
/// ones have still held near rows. So a query in a sparse region, or with a filter that keeps few
/// rows, reads more lists by itself.
public final class NearestEntries {
    /// Reads the index.
    public interface Lists {
        /// Gives the key and the value of each entry to the taker. The ranges ascend.
        void read(List<KeyRange> ranges, BiConsumer<Bytes, Bytes> taker);
    }

    /// With the usual effort, the first round reads the square root of the lists, times this.
    private static final double FIRST_LISTS = 2;

    /// A row is fetched unless its estimate lies so many standard errors outside the radius.
    private static final float STANDARD_ERRORS = 2;

    /// With the usual effort, it ends once the last half of the lists that it has read holds no
    /// more than this share of the near rows.
    private static final double MAX_LATE_SHARE = 0.07;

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

    /// @param bound the least score that its row is likely to have
    /// @param rank the place of its list in the order of reading
    private record Candidate(float bound, float estimate, int rank, Bytes pointer)
            implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return Float.compare(bound, other.bound);
        }
    }

    private final VectorIndex index;
    private final Lists lists;
    private final SearchRadius radius;
    private final double effort;
    private final long maxBytes;
    private final ScoreEstimates estimates;
    private final int[] listsByRank;
    private final int[] ranksOfLists;
    private final PriorityQueue<Candidate> waiting = new PriorityQueue<>();
    private final List<Candidate> fetched = new ArrayList<>();
    private int readLists;
    private long readEntries;
    private long expectedEntries;
    private long expectedRows;
    private long heldBytes;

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
        estimates = new ScoreEstimates(index, query);
        listsByRank = new int[index.centres().count()];
        ranksOfLists = new int[listsByRank.length];
        rankLists();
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
            return readEntries < (long) ENTRIES_PER_FETCH * (fetched.size() + batchSize);
        // In a partition, another one may have found enough rows already.
        if (readLists == 0) return true;
        if (hasCandidateWithin(limit)) return false;
        int near = 0;
        int late = 0;
        for (Candidate candidate : fetched) {
            if (candidate.estimate() > limit) continue;
            near++;
            if (2 * candidate.rank() >= readLists) late++;
        }
        return late * effort > MAX_LATE_SHARE * near;
    }

    private void readMoreLists(double limit) {
        int first = (int) Math.ceil(FIRST_LISTS * effort * Math.sqrt(listsByRank.length));
        int until =
                Math.min(
                        listsByRank.length,
                        readLists + Math.max(readLists == 0 ? first : 1, readLists / 2));
        int[] next = Arrays.stream(listsByRank, readLists, until).sorted().toArray();
        readLists = until;
        for (int list : next) expectedEntries += index.centres().expectedRows(list);
        lists.read(
                Arrays.stream(next).mapToObj(index::rangeOf).toList(),
                (key, pointer) -> add(key, pointer, limit));
    }

    private void add(Bytes key, Bytes pointer, double limit) {
        readEntries++;
        float estimate = estimates.of(key);
        float bound = estimate - STANDARD_ERRORS * estimates.standardErrorOf(key);
        if (!Float.isFinite(bound)) bound = Float.NEGATIVE_INFINITY;
        if (bound > limit) return;
        waiting.add(
                new Candidate(
                        bound, estimate, ranksOfLists[VectorIndex.listOf(key)], pointer.compact()));
        heldBytes += CANDIDATE_BYTES + pointer.length();
        if (heldBytes > maxBytes) radius.abandon();
    }

    public long heldBytes() {
        return heldBytes;
    }

    /// Whether the lists that it has read were much longer than when their centres were chosen.
    public boolean foundOutgrownLists() {
        return readEntries > MAX_GROWTH * expectedEntries + FEW_ENTRIES;
    }
}

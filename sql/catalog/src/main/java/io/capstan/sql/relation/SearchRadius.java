package io.capstan.sql.relation;

import java.util.Collections;
import java.util.PriorityQueue;

/// What the top of a search for the nearest rows shares with the index scans at its bottom: how far
/// away a row can be and still belong to the result. It counts only the rows that have passed all
/// conditions and joins.
public final class SearchRadius {
    private final int wantedRows;
    private final PriorityQueue<Double> nearest = new PriorityQueue<>(Collections.reverseOrder());
    private boolean isAbandoned;
    private long heldBytes;

    public SearchRadius(int wantedRows) {
        this.wantedRows = wantedRows;
    }

    public void add(double distance) {
        if (!(distance < distance())) return;
        nearest.add(distance);
        if (nearest.size() > wantedRows) nearest.remove();
    }

    /// Infinite until enough rows are found.
    public double distance() {
        return nearest.size() < wantedRows ? Double.POSITIVE_INFINITY : nearest.element();
    }

    public int wantedRows() {
        return wantedRows;
    }

    public int foundRows() {
        return nearest.size();
    }

    /// The scans of all partitions count their memory together.
    public void hold(long bytes) {
        heldBytes += bytes;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /// A scan says that an exact search is needed, or would be cheaper.
    public void abandon() {
        isAbandoned = true;
    }

    public boolean isAbandoned() {
        return isAbandoned;
    }

    /// Whether the rows that were found are the result.
    public boolean hasResult() {
        return !isAbandoned && nearest.size() == wantedRows;
    }
}

package io.capstan.sql.plan;

/// What the steps of a plan cost. The unit is about a microsecond on one node with its data in
/// memory.
final class Costs {
    static final double ROUND_TRIP = 100;

    /// A row or index entry that a shard reads and tests in a scan.
    static final double SCANNED_ROW = 0.5;

    /// Sending and decoding one of them, and each of its bytes that the query uses.
    static final double RETURNED_ROW = 0.2;

    static final double RETURNED_BYTE = 0.004;

    /// One key or range in a batch, or one row that an index entry points to.
    static final double SEEK = 5;

    /// Putting a row into a hash table, and looking for one.
    static final double HASHED_ROW = 0.25;

    static final double PROBED_ROW = 0.08;

    /// Testing, comparing or passing on one row in memory.
    static final double HANDLED_ROW = 0.04;

    /// Writing a row to the temporary file, merging it and reading it again.
    static final double SPILLED_ROW = 1.5;

    /// A hash table in the temporary file reads and decodes a block for each probe.
    static final double SPILLED_PROBE = 20;

    /// Added to a method that a setting such as `enable_hashjoin` has switched off.
    static final double DISABLED = 1e10;

    /// Assumed for the size of a list, a LIMIT that is a parameter, and the runs of a subquery.
    static final double UNKNOWN_COUNT = 10;

    /// A step of a scan costs as much as loading and decompressing so many bytes.
    private static final double SCAN_STEP_BYTES = 100;

    private static final int HELD_ROW_BYTES = 160;
    private static final int HEAP_BYTES_PER_BYTE = 4;

    private Costs() {}

    static double returning(double rows, int width) {
        return rows * (RETURNED_ROW + width * RETURNED_BYTE);
    }

    /// Counting an index entry, where its row would cost [#SCANNED_ROW].
    static double scannedEntry(int entryBytes, int rowBytes) {
        return SCANNED_ROW * (SCAN_STEP_BYTES + entryBytes) / (SCAN_STEP_BYTES + rowBytes);
    }

    /// An operator gets half of the statement's memory.
    static boolean fits(Estimate held, long memoryBytes) {
        return held.rows() * (HELD_ROW_BYTES + HEAP_BYTES_PER_BYTE * held.width())
                <= memoryBytes / 2.0;
    }

    /// Sorting all rows to find the first `keptRows`.
    static double sorting(Estimate input, double keptRows, long memoryBytes) {
        Estimate kept = input.withRows(Math.min(keptRows, input.rows()));
        double comparisons = StrictMath.log(kept.rows() + 1) / StrictMath.log(2);
        return input.rows()
                * (RETURNED_ROW
                        + comparisons * HANDLED_ROW
                        + (fits(kept, memoryBytes) ? 0 : SPILLED_ROW));
    }
}

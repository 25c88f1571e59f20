package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.RowWeight;
import java.util.List;

/// The result of a fetch.
public sealed interface FetchResult {
    record Entries(List<Entry> entries) implements FetchResult {
        public Entries {
            entries = List.copyOf(entries);
        }
    }

    record Chunk(SnapshotChunk chunk) implements FetchResult {}

    record StoredChunks() implements FetchResult {}

    /// Rows in the order of their routing keys; `more`: as of
    /// [io.capstan.core.request.Result.Rows].
    record Rows(List<VersionedRow> rows, Bytes continuation) implements FetchResult {
        public Rows {
            rows = List.copyOf(rows);
        }
    }

    /// The rows of a scan that have a value, and deleted ones that some reader may not know to be
    /// deleted; `skipped`: what there was to see of the others.
    record LiveRows(List<VersionedRow> rows, Bytes continuation, SeenRows skipped)
            implements FetchResult {
        public LiveRows {
            rows = List.copyOf(rows);
        }
    }

    /// The rows of these complete mutations. For the `forgotten` ones the replica no longer knows
    /// which rows they wrote, or the rows have grown too large to send together.
    record Mutations(List<Dot> complete, List<VersionedRow> rows, DotSet forgotten)
            implements FetchResult {
        public Mutations {
            complete = List.copyOf(complete);
            rows = List.copyOf(rows);
        }
    }

    /// In the order of the request's keys.
    record RowWeights(List<RowWeight> weights) implements FetchResult {}

    record Digest(long index, long digest) implements FetchResult {}

    /// The data is no longer there: the entries were compacted, or the snapshot was closed.
    record Missing(String reason) implements FetchResult {}
}

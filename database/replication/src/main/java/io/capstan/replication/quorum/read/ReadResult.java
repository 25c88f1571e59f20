package io.capstan.replication.quorum.read;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a read has found for its client so far: the rows that have a value, and what there was to
/// see of all rows, deleted ones included. A session that has seen a deletion must not write into
/// its past.
record ReadResult(List<Row> rows, long bytes, SeenRows seen, @Nullable ReplicaEvidence evidence) {
    static final ReadResult NOTHING = new ReadResult(List.of(), 0, SeenRows.NONE, null);

    ReadResult {
        rows = List.copyOf(rows);
    }

    /// With one more page, and the deleted rows that were skipped on the way.
    ReadResult with(
            Query query, ReadPage page, SeenRows skipped, ReplicaEvidence more, QuorumState state) {
        List<Row> shown = new ArrayList<>(rows);
        SeenRows.Builder all = new SeenRows.Builder().add(seen).add(skipped);
        long size = bytes;
        for (VersionedRow row : page.rows()) {
            all.add(row);
            List<Row> values = state.visibleRows(row, query);
            shown.addAll(values);
            if (!values.isEmpty()) size += row.weight();
        }
        return new ReadResult(
                shown, size, all.build(), evidence == null ? more : evidence.merge(more));
    }

    /// Whether the answer has no room for the rest of the scan.
    boolean isFull() {
        return bytes >= Query.MAX_BYTES / 2;
    }

    Outcome.Done outcome(Bytes continuation, QuorumState state, LevelVerifier verifier) {
        return new Outcome.Done(
                new Result.Rows(rows, continuation),
                state.shard(),
                new ReadPosition(
                        new Position.SeenEvents(verifier.withoutOrphans(seen.events())),
                        seen.coordinatorTime()),
                seen.newest(),
                evidence == null ? ReplicaEvidence.NONE : evidence);
    }
}

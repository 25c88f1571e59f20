package io.capstan.core.scan;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// A scan over several shards: reads them in the order of their routing keys until the limit is
/// reached or the last shard is read. Each shard is read at the request's level; together they are
/// no single point in time.
///
/// The continuation is the last row's routing key, which also determines the shard. So bounds may
/// change between two requests. If they change within one, the router begins it again.
///
/// An answer has room for the positions of [SessionToken#MAX_POSITIONS] shards, and a session that
/// misses one could later read something older there. So it ends before that, unless there is no
/// row yet to go on from; then the client knows by their number that some are missing.
public final class MultiShardScan {
    private final Query.Scan scan;
    private final List<Row> rows = new ArrayList<>();
    private final TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
    private HybridTime newest = HybridTime.ZERO;
    private ReplicaEvidence evidence = ReplicaEvidence.NONE;
    private boolean first = true;
    private int bytes;

    public MultiShardScan(Query.Scan scan) {
        this.scan = scan;
    }

    /// The query for the next shard.
    public Query.Scan next() {
        return new Query.Scan(
                scan.from(),
                scan.until(),
                limit() - rows.size(),
                first ? scan.after() : Bytes.EMPTY);
    }

    /// Adds a shard's rows. Returns the whole answer if the scan ends here; if it is empty, the
    /// shard that begins at this one's end is next.
    public Optional<NodeOutcome> addPage(
            Outcome.Done done, Result.Rows page, ShardDescriptor shard) {
        evidence = first ? done.evidence() : evidence.merge(done.evidence());
        first = false;
        rows.addAll(page.rows());
        for (Row row : page.rows()) bytes += row.key().length() + row.value().length();
        newest = HybridTime.max(newest, done.stamp());
        boolean positionsFull =
                positions.size() >= SessionToken.MAX_POSITIONS - 1 && !rows.isEmpty();
        boolean full = rows.size() >= limit() || bytes >= Query.MAX_BYTES / 2 || positionsFull;
        ReadPosition reached = done.position();
        // A causal past spans shards, so the last one takes in those before.
        if (reached.position() instanceof Position.CausalPast && !positions.isEmpty())
            reached = reached.max(positions.pollFirstEntry().getValue());
        if (page.continuation().isEmpty() && reachesPast(shard) && !full) {
            positions.put(done.shard(), reached);
            if (positions.size() > SessionToken.MAX_POSITIONS) positions.pollFirstEntry();
            return Optional.empty();
        }
        Bytes more = page.continuation();
        if (more.isEmpty() && reachesPast(shard))
            more = shard.partitioning().routingKey(rows.getLast().key());
        return Optional.of(
                new Outcome.Done(
                        new Result.Rows(rows, more, positions),
                        done.shard(),
                        reached,
                        newest,
                        evidence));
    }

    /// Whether a later shard can hold rows of the scan.
    public boolean reachesPast(ShardDescriptor shard) {
        Bytes end = shard.range().until();
        return !end.isEmpty()
                && (shard.partitioning() != Partitioning.RANGE
                        || scan.until().isEmpty()
                        || end.compareTo(scan.until()) < 0);
    }

    private int limit() {
        return Math.min(scan.limit(), Query.MAX_ROWS);
    }
}

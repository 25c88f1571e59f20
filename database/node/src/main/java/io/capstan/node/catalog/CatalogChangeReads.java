package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Lets a node read only what has changed in the system table since its catalog's version.
///
/// It gets the row `changes/VERSION`, which is never stored. The replica handles that like any
/// read, so routing and consistency levels apply. When it answers, its node's catalog has all that
/// the replica has applied, and this class puts the [CatalogChanges] into the answer. If they are
/// no longer known, or the node runs an earlier release, the row is absent and the reader reads
/// everything.
///
/// The changes may include the roles. So the read must name their row too, which only nodes and
/// administrators may do.
public final class CatalogChangeReads {
    private static final Bytes PREFIX = Bytes.utf8("changes/");

    /// Beyond so many unanswered reads, the oldest gets no changes.
    private static final int MAX_WAITING = 1_024;

    private final Catalog catalog;
    private final LinkedHashMap<RequestId, Bytes> waiting = new LinkedHashMap<>();

    public CatalogChangeReads(Catalog catalog) {
        this.catalog = catalog;
    }

    static Query since(long version) {
        return new Query.Get(List.of(CatalogKeys.ROLES, PREFIX.concat(Bytes.ofLong(version))));
    }

    static Optional<CatalogChanges> in(Result.Rows answer) {
        return answer.rows().stream()
                .filter(row -> row.key().startsWith(PREFIX))
                .findFirst()
                .map(row -> CatalogChanges.decode(row.value()));
    }

    /// A request goes to a replica of this node.
    public void requested(Request request) {
        if (!request.shard().equals(ShardId.SYSTEM)
                || !(request.operation() instanceof Query.Get(List<Bytes> keys))
                || keys.size() != 2
                || !keys.getFirst().equals(CatalogKeys.ROLES)
                || !keys.getLast().startsWith(PREFIX)
                || keys.getLast().length() != PREFIX.length() + Long.BYTES) return;
        waiting.put(request.id(), keys.getLast().compact());
        if (waiting.size() > MAX_WAITING) waiting.pollFirstEntry();
    }

    /// The replica's answer, with the changes if the request asked for them.
    public NodeOutcome completed(RequestId id, NodeOutcome outcome) {
        Bytes key = waiting.isEmpty() ? null : waiting.remove(id);
        if (key == null || !(outcome instanceof Outcome.Done done)) return outcome;
        // Entries after the catalog's version, up to the replica's position, have changed no row.
        long version = Math.max(catalog.version(), done.position().position().index());
        List<Row> rows =
                catalog
                        .rowsChangedAfter(key.longAt(PREFIX.length()))
                        .map(changes -> new CatalogChanges(version, changes.rows()).encode())
                        .filter(value -> value.length() <= Query.MAX_BYTES)
                        .map(value -> new Row(key, value, HybridTime.ZERO))
                        .stream()
                        .toList();
        return done.withResult(new Result.Rows(rows, Bytes.EMPTY));
    }
}

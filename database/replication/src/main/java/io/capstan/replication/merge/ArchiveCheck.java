package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.crdt.DuplicateSearch;
import io.capstan.core.crdt.Horizon;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a [DuplicateSearch] on this replica's copy of an unchecked CRDT, and stores the result with
/// a write that changes nothing else. It checks one row at a time; readers of others are refused,
/// and ask again.
final class ArchiveCheck {
    private static final long WRITE_TIMEOUT_MILLIS = 5_000;

    private final ReplicaState<?> state;
    private final LocalLog log;
    private final ReplicaProgress progress;
    private final Supplier<Horizon> horizon;

    private Bytes key = Bytes.EMPTY;
    private @Nullable DuplicateSearch running;
    private Optional<DuplicateSearch> finished = Optional.empty();
    private List<Bytes> asked = List.of();
    private long ticket;

    ArchiveCheck(
            ReplicaState<?> state,
            LocalLog log,
            ReplicaProgress progress,
            Supplier<Horizon> horizon) {
        this.state = state;
        this.log = log;
        this.progress = progress;
        this.horizon = horizon;
    }

    ArchiveRows rows() {
        return new ArchiveRows(state.descriptor.partitioning(), state.descriptor.range());
    }

    /// The last search that has ended.
    Optional<DuplicateSearch> result() {
        return finished;
    }

    void request(Bytes unchecked) {
        if (!asked.isEmpty()) return;
        key = unchecked;
        running = null;
        fetch(List.of(key));
    }

    private void fetch(List<Bytes> keys) {
        asked = keys;
        ticket = state.out.fetch(new FetchRequest.Rows(new Query.Get(keys), log.last()));
    }

    /// Whether the ticket was ours. `write` gets the request that stores the result.
    boolean fetched(
            long answered,
            FetchResult answer,
            BiConsumer<Request, Command.ConditionalWrite> write) {
        if (asked.isEmpty() || answered != ticket) return false;
        List<Bytes> keys = asked;
        asked = List.of();
        if (!(answer instanceof FetchResult.Rows found) || !state.isMember()) return true;
        if (running == null) running = searchOf(found.rows());
        else
            running.found(
                    found.continuation().isEmpty()
                            ? keys.size()
                            : keys.indexOf(found.continuation()),
                    found.rows());
        if (running == null) return true;
        List<Bytes> next = running.nextKeys();
        if (next.isEmpty()) finish(running, write);
        else fetch(next);
        return true;
    }

    /// Null if the row needs none, or this replica lacks chunks.
    private @Nullable DuplicateSearch searchOf(List<VersionedRow> found) {
        if (found.isEmpty() || !ArchiveRows.isUnchecked(found.getFirst())) return null;
        var search = new DuplicateSearch(found.getFirst(), rows());
        if (search.canRunWith(progress.held(), horizon.get())) return search;
        progress.askMembers();
        return null;
    }

    /// A deletion that has seen nothing deletes nothing.
    private void finish(
            DuplicateSearch search, BiConsumer<Request, Command.ConditionalWrite> write) {
        finished = Optional.of(search);
        if (!state.diskLevel.takesDeletions()) return;
        var tag =
                new RequestTag(
                        new RequestId(new ClientId(state.random.nextLong()), 1),
                        0,
                        state.now.hybrid().plusMillis(WRITE_TIMEOUT_MILLIS));
        var nothing =
                new Command.ConditionalWrite(tag, List.of(), List.of(new Mutation.Delete(key)));
        write.accept(
                new Request(
                        tag,
                        state.node,
                        state.descriptor.table(),
                        state.shard(),
                        0,
                        Consistency.EVENTUAL,
                        ReplicaCount.ONE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        nothing),
                nothing);
    }
}

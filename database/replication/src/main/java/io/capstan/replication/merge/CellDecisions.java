package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Debit;
import io.capstan.kernel.cell.ForgottenDeletions;
import io.capstan.kernel.cell.Increments;
import io.capstan.kernel.cell.RowWeight;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides the writes to cells that depend on the coordinator's own rows: turns [Increments] into
/// totals, and refuses to let a row grow beyond what one message can carry ([CellRowSizes]).
///
/// Invariant: an increment counts at most once. Only the replica that it names accepts it. That
/// replica remembers it until it expires, and after a restart accepts none that it might have
/// accepted before.
final class CellDecisions {

    /// The most increments that are remembered; more are refused as overload.
    private static final int MAX_COUNTED = 1 << 18;

    /// In multiples of the clocks' error: a start time may be two ahead of a wall clock, and a
    /// restart may set that back by two.
    private static final int CLOCK_MARGIN = 4;

    /// The requests of one client that were counted. It awaits none below `lowestAwaited`.
    private static final class Counted {
        final TreeSet<Long> numbers = new TreeSet<>();
        long lowestAwaited;
        HybridTime expiry = HybridTime.ZERO;
    }

    private final ReplicaState<?> state;
    private final LocalLog log;
    private final CellRowSizes sizes;

    /// The client that has been silent longest is first.
    private final LinkedHashMap<ClientId, Counted> byClient = new LinkedHashMap<>();

    private int remembered;
    private HybridTime forgottenUntil = HybridTime.ZERO;

    /// The name of this replica's totals. It is random, because ids repeat in a restored table.
    private Bytes element = Bytes.EMPTY;

    CellDecisions(ReplicaState<?> state, LocalLog log) {
        this.state = state;
        this.log = log;
        sizes = new CellRowSizes(state);
    }

    /// Whether [#decide] can do without the contents of the rows.
    boolean surelyFits(CellWrite write, Function<Bytes, RowWeight> weightOf) {
        return write.rows().entrySet().stream()
                .allMatch(row ->
                        sizes.surelyFits(
                                row.getKey(), weightOf.apply(row.getKey()), row.getValue()));
    }

    /// The write as it is sent; empty if the request was answered. `rowOf`: this replica's copy.
    Optional<CellWrite> decide(
            Request request,
            Command.ConditionalWrite operation,
            CellWrite decoded,
            Function<Bytes, @Nullable VersionedRow> rowOf) {
        Debit debit = Debit.in(operation);
        if (debit != null) return debit(request, debit, decoded, rowOf);
        CellWrite write = sizes.withExpiredDeleted(decoded, rowOf);
        boolean counts =
                write.room().isEmpty()
                        && operation.mutations().stream()
                                .anyMatch(each -> !each.context().isEmpty());
        Refusal refused = counts ? refusalOfIncrements(operation) : null;
        if (refused == null && write.isLate(state.now.hybrid().millis())) {
            Map<Bytes, Cells> read = new LinkedHashMap<>();
            Function<Bytes, Cells> cellsOf =
                    key ->
                            read.computeIfAbsent(
                                    key,
                                    rowOf.andThen(held ->
                                            held == null ? Cells.NONE : CellRows.cellsOf(held)));
            refused = refusalOfLate(write, cellsOf);
            write = withHiddenDeleted(write, cellsOf);
        }
        if (refused == null) refused = sizes.admit(write, rowOf);
        if (refused == null && !write.onlyAsks())
            return Optional.of(counts ? withTotals(write, operation.tag(), rowOf) : write);
        state.out.reply(request.id(), refused == null ? withoutWrite(Result.WRITTEN) : refused);
        return Optional.empty();
    }

    private Optional<CellWrite> debit(
            Request request,
            Debit debit,
            CellWrite put,
            Function<Bytes, @Nullable VersionedRow> rowOf) {
        Map.Entry<Bytes, Cells> row = put.rows().entrySet().iterator().next();
        Optional<CellWrite> write =
                Optional.ofNullable(rowOf.apply(row.getKey()))
                        .filter(_ -> debit.replica().equals(state.self))
                        .flatMap(held -> debit.apply(row.getValue(), CellRows.cellsOf(held)))
                        .map(sum ->
                                new CellWrite(
                                        Collections.singletonMap(row.getKey(), sum), Bytes.EMPTY));
        NodeOutcome failure =
                write.isPresent()
                        ? sizes.admit(write.get(), rowOf)
                        : withoutWrite(new Result.ConditionFailed(row.getKey(), List.of()));
        if (failure == null) return write;
        state.out.reply(request.id(), failure);
        return Optional.empty();
    }

    private static CellWrite withHiddenDeleted(CellWrite write, Function<Bytes, Cells> cellsOf) {
        Map<Bytes, Cells> rows = new LinkedHashMap<>(write.rows());
        rows.replaceAll((key, cells) ->
                ForgottenDeletions.withHiddenDeleted(
                        cells,
                        cellsOf.apply(key),
                        CellKeys.isHead(key)
                                ? null
                                : cellsOf.apply(CellKeys.headOf(key))
                                        .deletionOfRow(CellKeys.clusteringOf(key))));
        return new CellWrite(rows, write.room());
    }

    private static @Nullable Refusal refusalOfLate(
            CellWrite write, Function<Bytes, Cells> cellsOf) {
        for (Map.Entry<Bytes, Cells> row : write.rows().entrySet())
            if (ForgottenDeletions.mayHide(
                    row.getValue(),
                    cellsOf.apply(row.getKey()),
                    cellsOf.apply(CellKeys.headOf(row.getKey()))))
                return new Refusal(
                        ErrorCode.VALUE_FULL,
                        "the write is older than deletions in its collection or partition that were too many to keep; use a later timestamp, or lower the table's gc_grace_seconds");
        return null;
    }

    private Outcome.Done withoutWrite(Result result) {
        var nothing = new ReadPosition(new Position.SeenEvents(VectorClock.EMPTY), HybridTime.ZERO);
        return new Outcome.Done(result, state.shard(), nothing, state.now.hybrid());
    }

    private @Nullable Refusal refusalOfIncrements(Command.ConditionalWrite operation) {
        RequestTag tag = operation.tag();
        Bytes own = Increments.context(state.self);
        if (!operation.mutations().stream()
                .allMatch(each -> each.context().isEmpty() || each.context().equals(own)))
            return new Refusal(
                    ErrorCode.CONTEXT_AHEAD,
                    "the increment names another replica than that of "
                            + state.node
                            + "; send it again when that replica is reachable");
        long margin = CLOCK_MARGIN * state.options.maxClockErrorMillis();
        if (log.writer().epoch() > 1 && tag.startTime().millis() <= state.startMillis() + margin)
            return new Refusal(
                    ErrorCode.CONTEXT_AHEAD,
                    state.node
                            + " has just restarted, and cannot tell whether it has counted the increment before; send a new one");
        forgetExpired();
        Counted counted = byClient.get(tag.id().client());
        if (!tag.expiry().isAfter(forgottenUntil)
                || (counted != null && tag.id().number() < counted.lowestAwaited))
            return new Refusal(
                    ErrorCode.FORGOTTEN,
                    "the increment " + tag.id() + " is no longer awaited; read the counter");
        if (remembered >= MAX_COUNTED
                && (counted == null || tag.lowestAwaited() <= counted.lowestAwaited))
            return new Refusal(
                    ErrorCode.OVERLOADED,
                    remembered + " increments are open at " + state.node + "; retry later");
        return null;
    }

    private void forgetExpired() {
        while (!byClient.isEmpty()
                && state.now.hybrid().isAfter(byClient.firstEntry().getValue().expiry)) {
            Counted over = byClient.pollFirstEntry().getValue();
            forgottenUntil = HybridTime.max(forgottenUntil, over.expiry);
            remembered -= over.numbers.size();
        }
    }

    private CellWrite withTotals(
            CellWrite write, RequestTag tag, Function<Bytes, @Nullable VersionedRow> rowOf) {
        if (element.isEmpty())
            element = Bytes.ofLong(state.random.nextLong() ^ state.now.hybrid().value());
        boolean isRepeated = !remember(tag);
        Map<Bytes, Cells> rows = new LinkedHashMap<>();
        write.rows()
                .forEach((key, cells) -> {
                    VersionedRow held = rowOf.apply(key);
                    rows.put(
                            key,
                            Increments.resolve(
                                    cells,
                                    held == null ? Cells.NONE : CellRows.cellsOf(held),
                                    element,
                                    isRepeated));
                });
        return new CellWrite(rows, write.room());
    }

    /// Whether the request is new.
    private boolean remember(RequestTag tag) {
        Counted counted = byClient.get(tag.id().client());
        if (counted == null) counted = new Counted();
        byClient.putLast(tag.id().client(), counted);
        remembered -= counted.numbers.size();
        boolean isNew = counted.numbers.add(tag.id().number());
        counted.lowestAwaited =
                Math.max(counted.lowestAwaited, Math.min(tag.lowestAwaited(), tag.id().number()));
        counted.numbers.headSet(counted.lowestAwaited).clear();
        counted.expiry = HybridTime.max(counted.expiry, tag.expiry());
        remembered += counted.numbers.size();
        return isNew;
    }
}

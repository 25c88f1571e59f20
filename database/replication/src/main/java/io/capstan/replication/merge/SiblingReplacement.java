package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.CausalContextCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides which values of a row a write replaces, where rows keep concurrent values: exactly those
/// that its context names.
///
/// A context comes from the client, and could name future events; the versions with those events
/// would then be replaced before anybody saw them. So a context may name only events that this
/// replica has seen: those can never belong to a later write.
public final class SiblingReplacement {
    /// The most values that a write may leave in a row. A write that would leave more, and more
    /// than there were, is refused with `CAP-1407`. Replicas that were separated may together have
    /// more.
    public static final int MAX_VALUES = 32;

    /// From this number of values on, the status and the command line report it.
    public static final int MANY_VALUES = 8;

    /// The most bytes of several values in one row; beyond that, writes are refused in the same
    /// way.
    static final int MAX_BYTES = RequestLimits.MAX_VALUE_BYTES;

    /// The most writers that a context may name, that is, incarnations of replicas that wrote the
    /// row. A value with a longer context is refused with `CAP-1407`.
    static final int MAX_WRITERS = 1_000;

    private final ReplicaState<?> state;
    private final LocalLog log;
    private int maxValues;

    SiblingReplacement(ReplicaState<?> state, LocalLog log) {
        this.state = state;
        this.log = log;
    }

    /// The effect of a write on one row: a refusal, or what it replaces.
    record RowReplacement(
            Mutation change,
            @Nullable VersionedRow before,
            VectorClock past,
            Optional<Refusal> refusal) {
        VersionedRow toRow(MutationHeader name) {
            VersionedRow written = new VersionedRow(change.key(), name.version(change, past));
            return before == null ? written : ConflictRule.SIBLINGS.merge(before, written);
        }
    }

    int maxValues() {
        return maxValues;
    }

    /// `before`: the row as this coordinator knows it; null if it knows none.
    RowReplacement replace(Mutation change, @Nullable VersionedRow before) {
        // Every write also replaces expired values, which would pile up otherwise.
        VectorClock context =
                before == null ? VectorClock.EMPTY : before.expiredContext(state.now.hybrid());
        if (!change.context().isEmpty())
            switch (CausalContextCodec.read(
                    state.descriptor.table(), change.key(), change.context())) {
                case ParseResult.Invalid<VectorClock>(String message) -> {
                    return refused(
                            change,
                            ErrorCode.CONTEXT_REFUSED,
                            message
                                    + "; read "
                                    + change.key()
                                    + " again and write with the context of that read");
                }
                case ParseResult.Value<VectorClock>(VectorClock seen) ->
                        context = seen.merge(context);
            }
        Optional<Dot> unheard = unseenEvent(context, before);
        if (unheard.isPresent()) return refuseUnseen(change, unheard.get());
        return new RowReplacement(change, before, context, checkSize(change, before, context));
    }

    private static RowReplacement refused(Mutation change, ErrorCode code, String message) {
        return new RowReplacement(
                change, null, VectorClock.EMPTY, Optional.of(new Refusal(code, message)));
    }

    // ---- contexts ---------------------------------------------------------------------------

    /// An event in the context such that this replica has seen neither it nor a later one of its
    /// writer.
    private Optional<Dot> unseenEvent(VectorClock context, @Nullable VersionedRow before) {
        VectorClock known = before == null ? VectorClock.EMPTY : before.seen();
        for (Map.Entry<WriterIncarnation, Long> each : context.counts().entrySet()) {
            Dot last = new Dot(each.getKey(), each.getValue());
            if (known.count(last.writer()) < last.number() && !log.hasSeen(last))
                return Optional.of(last);
        }
        return Optional.empty();
    }

    /// Refuses a context with an unknown event. Since its start this replica knows all its own
    /// writes; an earlier one may be known to other replicas only.
    private RowReplacement refuseUnseen(Mutation change, Dot unheard) {
        state.mark(SiblingMark.CONTEXT_AHEAD);
        return unheard.writer().equals(log.writer())
                ? refused(
                        change,
                        ErrorCode.CONTEXT_REFUSED,
                        "the context names write "
                                + unheard
                                + ", which does not exist; read "
                                + change.key()
                                + " again and write with the context of that read")
                : refused(
                        change,
                        ErrorCode.CONTEXT_AHEAD,
                        "the context names write "
                                + unheard
                                + ", which has not reached "
                                + state.node
                                + "; read "
                                + change.key()
                                + " again and write with the context of that read");
    }

    // ---- limits -----------------------------------------------------------------------------

    private Optional<Refusal> checkSize(
            Mutation change, @Nullable VersionedRow before, VectorClock past) {
        // Expired values take space until they are replaced.
        List<RowVersion> had = before == null ? List.of() : before.storedValues();
        int values = change instanceof Mutation.Put ? 1 : 0;
        int bytes = change instanceof Mutation.Put put ? put.value().length() : 0;
        int hadBytes = 0;
        for (RowVersion each : had) {
            hadBytes += each.weight();
            if (covers(past, each)) continue;
            values++;
            bytes += each.weight();
        }
        boolean tooMany = values > MAX_VALUES && values > had.size();
        boolean tooLarge = values > 1 && bytes > MAX_BYTES && bytes > hadBytes;
        if (tooMany || tooLarge) return checkSize(change.key(), had.size(), hadBytes);
        if (past.counts().size() > MAX_WRITERS && change instanceof Mutation.Put)
            return Refusal.refused(
                    ErrorCode.TOO_MANY_SIBLINGS,
                    "row "
                            + change.key()
                            + " was written by more than "
                            + MAX_WRITERS
                            + " incarnations of replicas, and its context must name them"
                            + " all; write it under another key");
        if (values > 1) state.mark(SiblingMark.SIBLINGS_KEPT);
        maxValues = Math.max(maxValues, values);
        return Optional.empty();
    }

    private Optional<Refusal> checkSize(Bytes key, int values, int bytes) {
        state.mark(SiblingMark.SIBLINGS_FULL);
        return Refusal.refused(
                ErrorCode.TOO_MANY_SIBLINGS,
                "row "
                        + key
                        + " has "
                        + values
                        + " concurrent values of "
                        + bytes
                        + " bytes, and at most "
                        + MAX_VALUES
                        + " of "
                        + MAX_BYTES
                        + " bytes are allowed; read it, merge them, and write with the"
                        + " context of that read");
    }

    private static boolean covers(VectorClock past, RowVersion version) {
        return past.count(version.dot().writer()) >= version.dot().number();
    }
}

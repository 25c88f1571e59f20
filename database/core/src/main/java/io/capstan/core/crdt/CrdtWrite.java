package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One write to one row at its coordinator: first the decision, which uses no event, and then the
/// new row. The coordinator's copy of the row must include all its own earlier writes.
public final class CrdtWrite {
    /// The replica that applies the write, at the time when it has read the row.
    public record Coordinator(
            TableId table, HybridTime now, Horizon horizon, long versionAgeMillis) {}

    private final Coordinator coordinator;
    private final Archiving archiving;
    private final RequestTag tag;
    private final Bytes key;
    private final CrdtState state;
    private final Optional<Refusal> refusal;
    private HybridTime newestStamp = HybridTime.ZERO;
    private RequestId name;
    private long lastRetried;
    private long weightAfter;
    private SortedMap<RequestId, UpdateRecord> toArchive = new TreeMap<>();

    /// What remains to do after the removals; null if the update was applied before.
    private @Nullable List<Change> steps;

    /// `before`: the coordinator's copy of the row; null if it has none.
    public CrdtWrite(
            Coordinator at,
            Archiving archiving,
            RequestTag tag,
            long lastRetriedUpdate,
            Mutation write,
            @Nullable VersionedRow before) {
        this.archiving = archiving;
        this.tag = tag;
        key = write.key();
        name = tag.id();
        lastRetried = UpdateRetries.isUpdate(write) ? lastRetriedUpdate : UpdateRetries.UNKNOWN;
        state = before == null ? new CrdtState() : CrdtState.of(before);
        archiving.search().ifPresent(search -> search.applyTo(key, state, at.now.millis()));
        coordinator =
                isUnchecked()
                        ? new Coordinator(at.table, at.now, Horizon.NONE, at.versionAgeMillis)
                        : at;
        state.forget(coordinator.horizon);
        if (before != null)
            for (RowVersion each : before.versions())
                newestStamp = HybridTime.max(newestStamp, each.stamp());
        boolean mayBeFull = before != null && before.weight() > CrdtLimits.MAX_WHOLE_BYTES;
        refusal = checkTime().or(() -> parseAndDecide(write)).or(() -> checkMemory(mayBeFull));
    }

    /// Throws like [CrdtUpdateCodec#decode].
    public static boolean deletesKey(Mutation write) {
        return CrdtUpdateCodec.decode(write).changes.equals(CrdtUpdate.delete().changes);
    }

    /// Why the writes of a request are refused whatever their rows hold.
    public static Optional<Refusal> refusal(List<Mutation> writes) {
        TreeSet<Bytes> keys = new TreeSet<>();
        for (Mutation write : writes) {
            if (!keys.add(write.key()))
                return refused(
                        ErrorCode.MALFORMED,
                        "the request changes key "
                                + write.key()
                                + " twice; combine the changes in one update");
            if (ArchiveRows.isKey(write.key()))
                return refused(
                        ErrorCode.MALFORMED,
                        "the end of key " + write.key() + " is reserved; choose another key");
            if (write.expires())
                return refused(
                        ErrorCode.MALFORMED,
                        "values in a table with conflict=crdt cannot expire; omit the ttl");
            if (write instanceof Mutation.Delete && write.context().isEmpty())
                return refused(
                        ErrorCode.CONTEXT_REFUSED,
                        "a deletion needs a context that names what it deletes; use capstan crdt delete, or read "
                                + write.key()
                                + " and delete with the context of that read");
        }
        return Optional.empty();
    }

    /// Why the writes of a request are refused, given their rows. They travel in one message, and a
    /// value takes several times the bytes of its JSON.
    public static Optional<Refusal> refusalOfAll(List<CrdtWrite> writes) {
        for (CrdtWrite write : writes) if (write.refusal.isPresent()) return write.refusal;
        long bytes = writes.stream().mapToLong(write -> write.weightAfter).sum();
        if (writes.size() == 1 || bytes <= CrdtLimits.MAX_WHOLE_BYTES) return Optional.empty();
        return refused(
                ErrorCode.TOO_MANY_SIBLINGS,
                "the "
                        + writes.size()
                        + " rows would take "
                        + bytes
                        + " bytes, the limit is "
                        + CrdtLimits.MAX_WHOLE_BYTES
                        + "; write fewer rows in one request");
    }

    /// The row was read after the request was admitted, and the node may have paused in between.
    /// Others forget updates and deletions in the belief that no such late write follows.
    private Optional<Refusal> checkTime() {
        boolean isLate =
                coordinator.now.isAfter(tag.expiry())
                        || coordinator.now.millis() - startTime().millis()
                                > coordinator.versionAgeMillis;
        return isLate
                ? refused(
                        ErrorCode.EXPIRED,
                        "the deadline passed while key " + key + " was read; retry")
                : Optional.empty();
    }

    private HybridTime startTime() {
        return tag.startTime().equals(HybridTime.ZERO) ? coordinator.now : tag.startTime();
    }

    private Optional<Refusal> parseAndDecide(Mutation write) {
        CrdtUpdate update;
        Optional<CrdtValue> whole;
        List<Change> building;
        try {
            update = CrdtUpdateCodec.decode(write);
            whole = wholeValue(update);
            building = whole.map(Change::building).orElse(List.of());
        } catch (MalformedDataException | IllegalArgumentException e) {
            return refused(
                    ErrorCode.MALFORMED,
                    "the table has conflict=crdt, and the value for key "
                            + key
                            + " is no counter, register, set or map in JSON: "
                            + e.getMessage()
                            + "; use capstan crdt, or Table.crdts in Java");
        }
        CrdtContext context;
        try {
            context =
                    CrdtContext.decode(coordinator.table, key, update.context.orElse(Bytes.EMPTY));
        } catch (MalformedDataException e) {
            return refused(
                    ErrorCode.CONTEXT_REFUSED,
                    "the context is not valid: " + e.getMessage() + readAgain());
        }
        if (!update.id.isEmpty()) {
            name = CrdtUpdateCodec.nameOf(update);
            lastRetried = UpdateRetries.UNKNOWN;
        }
        if (state.updates.records.containsKey(name)) return Optional.empty();
        if (state.updates.hasSuccessor(name))
            return refused(
                    ErrorCode.FORGOTTEN,
                    "key "
                            + key
                            + " has a later update of this client, and may have forgotten this one; read the key before you repeat it");
        Optional<Refusal> unfit = checkContext(context.clock());
        if (unfit.isPresent()) return unfit;
        return whole.isPresent()
                ? decideReplacement(update, whole.get(), building, context)
                : decide(update, context);
    }

    /// After this code the router asks the other replicas.
    private Optional<Refusal> checkContext(VectorClock seen) {
        if (!state.clock.covers(seen))
            return refused(
                    ErrorCode.CONTEXT_AHEAD,
                    "the context names writes that this replica does not have" + readAgain());
        if (!seen.counts().isEmpty() && !seen.covers(state.updates.forgottenCopies))
            return refused(
                    ErrorCode.CONTEXT_AHEAD,
                    "the context is older than the table's version_age" + readAgain());
        return Optional.empty();
    }

    /// A second copy of a removal removes nothing more, unless its program has read again.
    private boolean needsRecord() {
        return steps != null && !(steps.isEmpty() && name.equals(tag.id()));
    }

    private Optional<Refusal> checkMemory(boolean mayBeFull) {
        if (!needsRecord()) return Optional.empty();
        toArchive = archiving.takeChunk(state);
        if (state.updates.hasRoomFor(name, lastRetried, coordinator.horizon)
                && !(mayBeFull
                        && CrdtStateCodec.encode(state).length() > CrdtLimits.MAX_WHOLE_BYTES))
            return Optional.empty();
        if (state.weight() > CrdtLimits.MAX_WHOLE_BYTES)
            return tooLarge(ErrorCode.TOO_MANY_SIBLINGS, CrdtLimits.MAX_WHOLE_BYTES);
        return refused(
                ErrorCode.OVERLOADED,
                "key "
                        + key
                        + " remembers "
                        + (state.updates.records.size() + state.archive.records())
                        + " updates that may still be repeated, and has no room for more. It forgets them only while all replicas are in contact; retry later, or spread the updates over several keys");
    }

    private static Optional<CrdtValue> wholeValue(CrdtUpdate update) {
        if (update.changes.stream().noneMatch(step -> step.kind() == Change.Kind.REPLACE))
            return Optional.empty();
        if (update.changes.size() > 1 || !update.changes.getFirst().path().isEmpty())
            throw new IllegalArgumentException("a whole value comes with other changes");
        return Optional.of(CrdtValue.fromJson(update.changes.getFirst().text()));
    }

    private Optional<Refusal> decide(CrdtUpdate update, CrdtContext context) {
        long weightBefore = state.weight();
        removeSeen(update, context);
        UpdateChecks checks = new UpdateChecks(key, state);
        for (Change step : update.changes) {
            Optional<Refusal> refused = checks.ofStep(step);
            if (refused.isPresent()) return refused;
        }
        List<Change> rest = update.changes.stream().filter(step -> !step.removes()).toList();
        steps = rest;
        weightAfter = checks.weightAfter(rest);
        return weightAfter > CrdtLimits.MAX_BYTES && weightAfter > weightBefore
                ? tooLarge(ErrorCode.VALUE_FULL, CrdtLimits.MAX_BYTES)
                : Optional.empty();
    }

    /// Released clients can put whole values, so this uses only codes that they know. Without a
    /// context the put would add to the present value, which nobody who puts expects.
    private Optional<Refusal> decideReplacement(
            CrdtUpdate update, CrdtValue whole, List<Change> building, CrdtContext context) {
        Optional<CrdtValue> present = new CrdtRows(state).value();
        if (present.isPresent() && context.clock().counts().isEmpty()) {
            steps = List.of();
            return present.get().equals(whole)
                    ? Optional.empty()
                    : refused(
                            ErrorCode.TOO_MANY_SIBLINGS,
                            "key "
                                    + key
                                    + " has a value, and the table has conflict=crdt; change it with capstan crdt, or read it and put with the context of that read");
        }
        removeSeen(update, context);
        steps = building;
        weightAfter = new UpdateChecks(key, state).weightAfter(building);
        return weightAfter > CrdtLimits.MAX_WHOLE_BYTES
                ? tooLarge(ErrorCode.TOO_MANY_SIBLINGS, CrdtLimits.MAX_WHOLE_BYTES)
                : Optional.empty();
    }

    private void removeSeen(CrdtUpdate update, CrdtContext context) {
        for (Change step : update.changes)
            if (step.removes()) context.remove(step, state, coordinator.now.millis());
        state.completeRemovals();
        if (!context.clock().counts().isEmpty())
            state.updates.keepForRemoval(context.clock(), coordinator.now.millis());
    }

    private Optional<Refusal> tooLarge(ErrorCode code, int limit) {
        return refused(
                code,
                "key "
                        + key
                        + " would take "
                        + weightAfter
                        + " bytes, the limit is "
                        + limit
                        + "; remove something, or spread the value over several keys");
    }

    private String readAgain() {
        return "; read " + key + " again and write with the context of that read";
    }

    static Optional<Refusal> refused(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }

    /// Whether the row needs a [DuplicateSearch] before it can be read.
    public boolean isUnchecked() {
        return state.archive.isUnchecked();
    }

    /// [#toRow], and the new chunk of its archive if there is one.
    public List<VersionedRow> toRows(Dot dot, HybridTime coordinatorTime) {
        if (toArchive.isEmpty()) return List.of(toRow(dot, coordinatorTime));
        VersionedRow chunk =
                archiving.rows().write(key, toArchive, state.archive, dot, coordinatorTime);
        return List.of(toRow(dot, coordinatorTime), chunk);
    }

    /// The row after the write, whose one version replaces all that the coordinator knew. A
    /// repeated update changes nothing, but writes the state again so that enough replicas hold it.
    public VersionedRow toRow(Dot dot, HybridTime coordinatorTime) {
        StateChange change = new StateChange(state, dot, coordinator);
        if (steps != null && needsRecord()) {
            long repeatMillis = name.equals(tag.id()) ? 0 : coordinator.versionAgeMillis;
            state.updates.add(
                    name,
                    new UpdateRecord(
                            new TreeSet<>(List.of(dot)),
                            change.apply(steps, name, startTime()),
                            tag.expiry().millis() + repeatMillis,
                            lastRetried,
                            archiving.isOn() ? coordinator.now.millis() : 0));
        }
        change.finish();
        Bytes encoded = CrdtStateCodec.encode(state);
        boolean hasValue = !new CrdtRows(state).visible.isEmpty();
        // A session that has read the row must assign later than all registers in it.
        HybridTime stamp = HybridTime.max(startTime(), newestStamp);
        return new VersionedRow(
                key,
                new RowVersion(
                        dot,
                        stamp,
                        tag.id(),
                        coordinatorTime,
                        state.clock,
                        hasValue ? Optional.of(encoded) : Optional.empty(),
                        HybridTime.ZERO,
                        hasValue ? Bytes.EMPTY : encoded));
    }
}

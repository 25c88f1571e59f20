package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Archiving;
import io.capstan.core.crdt.CrdtWrite;
import io.capstan.core.crdt.Horizon;
import io.capstan.core.crdt.UpdateRetries;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides the updates of a table with `conflict=crdt`, and finds the [Horizon] of its rows.
///
/// Example of settling: at 12:00 this replica holds all writes until 11:59. At 12:01 every member
/// holds them too. A member that had read a row before may write it within `version_age`, until
/// 12:11. Once this replica holds all writes until then, those until 11:59 are settled.
final class CrdtWrites {
    /// In multiples of the clocks' error: a stamp may be two ahead of a wall clock, a hybrid clock
    /// three, and a restart may set that back.
    private static final int CLOCK_MARGIN = 6;

    /// A chunk has one record for so many entries that a log retains, and at most the second
    /// number. So simulations with short logs archive early.
    private static final int ENTRIES_PER_CHUNK_RECORD = 64;

    private static final int MAX_CHUNK_RECORDS = 256;

    final ArchiveCheck check;
    private final ReplicaState<?> state;
    private final ReplicaProgress progress;
    private HybridTime settledUntil = HybridTime.ZERO;

    /// The writes that are to be settled next, which include all until `nextUntil`.
    private VectorClock next = VectorClock.EMPTY;

    private HybridTime nextUntil = HybridTime.ZERO;

    /// Since when every member holds them; null while one may not.
    private @Nullable HybridTime stableSince = HybridTime.ZERO;

    CrdtWrites(ReplicaState<?> state, LocalLog log, ReplicaProgress progress) {
        this.state = state;
        this.progress = progress;
        check = new ArchiveCheck(state, log, progress, this::horizon);
        state.onUnchecked = check::request;
    }

    /// For rows that are read from now on.
    Horizon horizon() {
        if (state.policy.conflict() != ConflictRule.CRDT) return Horizon.NONE;
        HybridTime complete = completeUntil();
        if (stableSince != null
                && complete.isAfter(stableSince.plusMillis(state.versionAgeMillis))) {
            settledUntil = nextUntil;
            next = progress.held();
            nextUntil = complete;
            stableSince = null;
        }
        if (stableSince == null && progress.stable().covers(next)) stableSince = state.now.hybrid();
        return new Horizon(complete, settledUntil);
    }

    /// A spare may deliver the write of a lost replica until it is as old as `version_age`.
    private HybridTime completeUntil() {
        long margin =
                CLOCK_MARGIN * state.options.maxClockErrorMillis()
                        + (state.policy.sloppy() ? state.versionAgeMillis : 0);
        long millis = HybridTime.min(progress.completeUntil(), state.now.hybrid()).millis();
        return HybridTime.ofMillis(Math.max(0, millis - margin));
    }

    /// The new rows; empty if the request was refused. `rowOf`: this replica's copy of a row.
    Optional<SiblingWrites.RowBuilder> decide(
            Request request,
            Command.ConditionalWrite operation,
            Horizon horizon,
            Function<Bytes, @Nullable VersionedRow> rowOf) {
        var coordinator =
                new CrdtWrite.Coordinator(
                        state.descriptor.table(),
                        state.now.hybrid(),
                        horizon,
                        state.versionAgeMillis);
        List<CrdtWrite> writes = new ArrayList<>();
        for (Mutation each : operation.mutations()) {
            writes.add(
                    new CrdtWrite(
                            coordinator,
                            archiving(),
                            operation.tag(),
                            UpdateRetries.lastRetried(request),
                            each,
                            rowOf.apply(each.key())));
            if (writes.getLast().isUnchecked()) check.request(each.key());
        }
        Refusal refused = CrdtWrite.refusalOfAll(writes).orElse(null);
        if (refused == null)
            return Optional.of(name ->
                    writes.stream()
                            .flatMap(write ->
                                    write.toRows(name.dot(), name.coordinatorTime()).stream())
                            .toList());
        if (refused.code() == ErrorCode.OVERLOADED) progress.askMembers();
        state.out.reply(request.id(), refused);
        return Optional.empty();
    }

    /// Replicas wait for different numbers of records, or all would archive the same ones at once.
    private Archiving archiving() {
        int least =
                Math.clamp(
                        state.options.retainedEntries() / ENTRIES_PER_CHUNK_RECORD,
                        1,
                        MAX_CHUNK_RECORDS);
        int earlier =
                (int)
                        state.otherMembers.stream()
                                .filter(other -> other.replica().compareTo(state.self) < 0)
                                .count();
        return new Archiving(
                check.rows(),
                state.version.allows(Feature.UPDATE_ARCHIVES) ? least + earlier * least / 4 : 0,
                state.now.hybrid().millis() - CLOCK_MARGIN * state.options.maxClockErrorMillis(),
                check.result());
    }
}

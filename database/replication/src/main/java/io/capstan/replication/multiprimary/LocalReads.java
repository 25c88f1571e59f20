package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Answers reads from this replica's own rows. If it lacks writes that the level needs, it asks the
/// other members for them and waits a short time. Then it refuses, and the router tries another
/// replica. At most `maxPendingReads` reads are pending.
final class LocalReads {
    /// How long a read of one replica waits for missing writes.
    private static final int WAIT_HEARTBEATS = 6;

    private final PrimaryState state;
    private final DeliveryLog log;
    private final MemberProgress members;
    private final Reports reports;
    private final RowDependencies dependencies;
    private final CountedAnswers answers;
    private final ReadProof proof;
    private final List<PendingRead> waiting = new ArrayList<>();
    private final Map<Long, PendingRead> fetching = new LinkedHashMap<>();

    LocalReads(
            PrimaryState state,
            DeliveryLog log,
            MemberProgress members,
            Reports reports,
            RowDependencies dependencies,
            CountedAnswers answers) {
        this.state = state;
        this.log = log;
        this.members = members;
        this.reports = reports;
        this.dependencies = dependencies;
        this.answers = answers;
        proof = new ReadProof(state, log, members);
    }

    int pending() {
        return waiting.size() + fetching.size();
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    void read(Request request, Query query) {
        Optional<Refusal> refused = check(request);
        if (refused.isPresent()) {
            state.out.reply(request.id(), refused.get());
            return;
        }
        long waitNanos =
                PrimaryState.isOne(request.replicaCount())
                        ? WAIT_HEARTBEATS * state.heartbeatNanos()
                        : state.timeoutNanos();
        PendingRead read =
                new PendingRead(request, query, proof.latestMillis(), state.nanos() + waitNanos);
        if (!proceed(read)) waiting.add(read);
    }

    private Optional<Refusal> check(Request request) {
        if (request.level() instanceof Consistency.Linearizable)
            return Refusal.refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "a multi_primary table has no linearizable reads; read with consistency=causal, or use a table with replication=raft");
        if (pending() + answers.size() >= state.options.maxPendingReads())
            return Refusal.refused(
                    ErrorCode.OVERLOADED,
                    pending() + " reads are waiting at " + state.node + "; retry later");
        return state.refusalOf(request.replicaCount());
    }

    /// Call it when writes or reports have arrived, or time has passed.
    void advance() {
        waiting.removeIf(this::proceed);
    }

    /// Returns false if the read must wait.
    private boolean proceed(PendingRead read) {
        Optional<Refusal> leaving = reports.refusalToServe();
        if (leaving.isPresent()) {
            state.out.reply(read.request.id(), leaving.get());
            return true;
        }
        switch (proof.check(read)) {
            case PROVEN -> fetch(read);
            case LOST ->
                    state.refuse(
                            read.request.id(),
                            ErrorCode.HISTORY_LOST,
                            "the session has seen a write in shard "
                                    + state.shard()
                                    + " that was lost with the replicas that held it; start a new session");
            case UNREACHABLE -> refuseUnproven(read);
            case NOT_YET -> {
                if (mayWait(read)) return false;
                refuseUnproven(read);
            }
        }
        return true;
    }

    private boolean mayWait(PendingRead read) {
        if (state.nanos() >= read.deadlineNanos
                || state.otherMembers.stream().allMatch(state::isDead)) return false;
        state.mark(MultiPrimaryMark.READ_WAITED);
        if (read.round == 0) read.round = reports.requestRound();
        state.scheduleTimeout(read.deadlineNanos - state.nanos());
        return true;
    }

    private void refuseUnproven(PendingRead read) {
        state.mark(MultiPrimaryMark.READ_LACKED_WRITES);
        ReplicaCount count = read.request.replicaCount();
        if (!state.areEnough(count, member -> members.hasAnswered(member, read.round)))
            state.out.reply(read.request.id(), state.tooFewReplicas(count));
        else
            state.refuse(
                    read.request.id(),
                    ErrorCode.LEVEL_UNPROVEN,
                    "the replica of "
                            + state.shard()
                            + " on "
                            + state.node
                            + " may lack writes that "
                            + read.request.level()
                            + " needs: "
                            + state.describeLiveness()
                            + ". Retry, or read with consistency=eventual");
    }

    private void fetch(PendingRead read) {
        read.held = log.held();
        read.completeUntil = members.completeUntil();
        read.staleness = proof.staleness(read);
        FetchRequest rows =
                read.query instanceof Query.Scan scan
                        ? new FetchRequest.LiveRows(
                                scan, log.durable(), state.now.hybrid(), List.of())
                        : new FetchRequest.Rows(read.query, log.durable());
        fetching.put(state.out.fetch(rows), read);
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        PendingRead read = fetching.remove(ticket);
        if (read == null) return false;
        LatestWrites causes = missingCauses(read);
        if (!causes.isEmpty()) {
            read.required = read.required.merge(causes);
            read.round = 0;
            if (state.nanos() >= read.deadlineNanos) refuseUnproven(read);
            else if (!proceed(read)) waiting.add(read);
        } else if (answer instanceof FetchResult.LiveRows found) {
            answer(read, found.rows(), found.continuation(), found.skipped());
        } else if (answer instanceof FetchResult.Rows found) {
            answer(read, found.rows(), found.continuation(), SeenRows.NONE);
        }
        return true;
    }

    /// At `causal`, one answer must not show an effect and lack its cause. The value of a single
    /// row where the last writer wins is later than all its causes.
    private LatestWrites missingCauses(PendingRead read) {
        boolean isOneValue =
                state.policy.conflict() == ConflictRule.LWW
                        && read.query instanceof Query.Get get
                        && get.keys().size() == 1;
        if (!read.isCausal() || isOneValue) return LatestWrites.NONE;
        return read.held
                .missingOf(dependencies.unmetOf(read.query), state.shard(), read.completeUntil)
                .minus(read.required);
    }

    private void answer(
            PendingRead read, List<VersionedRow> rows, Bytes continuation, SeenRows skipped) {
        if (state.refuseIfUnchecked(read.request.id(), rows)) return;
        List<Row> shown = new ArrayList<>();
        HybridTime newest = skipped.newest();
        for (VersionedRow row : rows) {
            shown.addAll(state.visibleRows(row, read.query));
            for (RowVersion version : row.versions())
                newest = HybridTime.max(newest, version.stamp());
        }
        LatestWrites seen = seenIn(rows, skipped);
        LatestWrites inherited = dependencies.pastOf(read.query).minus(seen);
        ReadPosition position =
                new ReadPosition(
                        new Position.CausalPast(seen, inherited),
                        HybridTime.max(seen.newest(), inherited.newest()));
        Outcome.Done done =
                new Outcome.Done(
                        new Result.Rows(shown, continuation),
                        state.shard(),
                        position,
                        newest,
                        PrimaryState.isOne(read.request.replicaCount())
                                ? ReplicaEvidence.of(state.node, read.staleness)
                                : state.evidence(
                                        state.selfAnd(
                                                member -> members.hasAnswered(member, read.round)),
                                        read.staleness));
        answers.answerOnceHeld(read.request, done, log.durablePrefix().visible());
    }

    /// The writes that the rows show. Where their versions do not tell, all that is here stands in.
    private LatestWrites seenIn(List<VersionedRow> rows, SeenRows skipped) {
        SortedMap<ReplicaId, HybridTime> latest = new TreeMap<>();
        for (VersionedRow row : rows)
            for (RowVersion version : row.versions())
                latest.merge(
                        version.dot().writer().replica(),
                        version.coordinatorTime(),
                        HybridTime::max);
        if (!skipped.equals(SeenRows.NONE))
            for (VersionVector.Latest each : log.durablePrefix().visible().entries())
                latest.merge(each.origin(), each.time(), HybridTime::max);
        LatestWrites seen = LatestWrites.NONE;
        for (Map.Entry<ReplicaId, HybridTime> each : latest.entrySet()) {
            // A row that was copied before its write was lost now belongs to an announcement.
            boolean isOrphan =
                    !log.held().covers(each.getKey(), each.getValue())
                            && !each.getValue().isAfter(members.completeUntil());
            seen =
                    seen.merge(
                            isOrphan
                                    ? log.held().inShard(state.shard())
                                    : LatestWrites.of(
                                            state.shard(), each.getKey(), each.getValue()));
        }
        return seen;
    }
}

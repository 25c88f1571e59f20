package io.capstan.replication.quorum.write;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Position;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.MutationHeader;
import io.capstan.replication.merge.SiblingWrites;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.register.RegisterCoordinator;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Coordinates writes: numbers the mutation, sends it to every member, and answers once enough of
/// them hold it durably. This replica must be one of them, so that after a crash it still has every
/// acknowledged write, and its numbers have no gap.
///
/// Where spares count ([SpareSelector]), a spare that holds the write durably replaces a replica
/// that is away.
///
/// A member that does not acknowledge a mutation gets it again as a hint ([CoordinatorHints]). A
/// hint counts for the write once it is acknowledged, never before.
///
/// At most `maxUncommittedEntries` writes are pending.
///
/// DeCandia et al., "Dynamo" (2007), section 4.5.
public final class WriteCoordinator {
    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final CoordinatorHints hints;
    private final SiblingWrites siblingWrites;
    private final TimestampQuery timestampQuery;
    private final RegisterCoordinator registers;
    private final SpareSelector spareSelector;
    private final WriteRefusals refusals;
    private final Map<Dot, PendingWrite> pendingWrites = new LinkedHashMap<>();
    private final SortedMap<Long, Dot> dotByCorrelationId = new TreeMap<>();

    public WriteCoordinator(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            CoordinatorHints hints,
            SiblingWrites siblingWrites,
            TimestampQuery timestampQuery,
            RegisterCoordinator registers) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.hints = hints;
        this.siblingWrites = siblingWrites;
        this.timestampQuery = timestampQuery;
        this.registers = registers;
        spareSelector = new SpareSelector(state);
        refusals = new WriteRefusals(state, log, registers, spareSelector);
    }

    public int pending() {
        return pendingWrites.size();
    }

    public void write(Request request, Command.ConditionalWrite operation) {
        Optional<Refusal> refused =
                refusals.check(request, operation, pendingWrites.size() + siblingWrites.pending());
        if (refused.isPresent()) {
            state.out.reply(request.id(), refused.get());
        } else if (state.sizes.isConditional()) {
            registers.change(request, operation);
        } else if (state.policy.conflict() == ConflictRule.CELLS) {
            siblingWrites.writeCells(request, operation, this::write);
        } else if (state.policy.conflict() != ConflictRule.LWW) {
            siblingWrites.readRows(request, operation);
        } else if (state.sizes.supportsLinearizable() && !operation.tag().startTimeConfirmed()) {
            timestampQuery.begin(request, operation);
        } else {
            write(request, operation, name -> name.rows(operation));
        }
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        return siblingWrites.fetched(ticket, answer, this::write);
    }

    private void write(
            Request request,
            Command.ConditionalWrite operation,
            SiblingWrites.RowBuilder becoming) {
        Dot dot = log.nextDot();
        MutationHeader name =
                MutationHeader.of(dot, operation.tag(), state.now.hybrid(), state.policy.ttl());
        Command.Merge merge =
                new Command.Merge(operation.tag(), List.of(dot), becoming.build(name));
        PendingWrite writing =
                new PendingWrite(
                        request.id(),
                        name,
                        merge,
                        state.sizes.writeQuorum(request.replicaCount()),
                        state.localQuorums.applyTo(request),
                        spareSelector.areAllowedFor(request),
                        log.append(merge),
                        state.nanos() + state.timeoutNanos());
        pendingWrites.put(dot, writing);
        for (Member member : state.otherMembers) hints.expectAck(member, dot);
        send(writing, state.otherMembers.stream().filter(member -> !state.isDead(member)).toList());
        send(writing, spareSelector.chooseInitially(writing));
        state.scheduleTimeout(state.timeoutNanos());
    }

    private void send(PendingWrite writing, List<Member> to) {
        if (to.isEmpty()) return;
        Watermark mark = closedTimestamps.ownWatermark();
        for (Member member : to) {
            long ask = state.nextCorrelationId(log.writer().epoch());
            dotByCorrelationId.put(ask, writing.dot());
            var write = new QuorumMessage.Write(ask, writing.merge, mark);
            // An update that this replica lost in a crash would count again after its restart.
            // And after a restart only members are asked for such writes, not spares.
            if (state.policy.conflict() == ConflictRule.CRDT || state.isSpare(member.replica()))
                log.sendWhenDurable(state.address(member), write);
            else log.sendWhenEpochIsDurable(state.address(member), write);
        }
    }

    /// Asks spares where replicas do not answer: they may be away although nobody has noticed yet.
    public void hintTimerFired() {
        for (PendingWrite each : pendingWrites.values())
            send(each, spareSelector.chooseLater(each));
    }

    /// The members have changed, and with them what is enough. New members get the pending writes.
    public void membersChanged() {
        for (PendingWrite each : List.copyOf(pendingWrites.values())) {
            for (Member member : state.otherMembers)
                if (!each.holders.contains(member.replica())) hints.expectAck(member, each.dot());
            replyIfHeld(each);
        }
        hints.memberRecovered();
    }

    // ---- answers ----------------------------------------------------------------------------

    /// A member has acknowledged the write with this number.
    public void writeAcknowledged(ReplicaId member, long ask) {
        Dot dot = dotByCorrelationId.remove(ask);
        if (dot != null) memberHolds(member, dot);
    }

    /// A member holds the mutation durably.
    public void memberHolds(ReplicaId member, Dot dot) {
        hints.acknowledged(member, dot);
        PendingWrite writing = pendingWrites.get(dot);
        if (writing == null) return;
        writing.holders.add(member);
        replyIfHeld(writing);
    }

    /// Something became durable: perhaps this replica's own copy of a write.
    public void persisted() {
        List<PendingWrite> durable = new ArrayList<>();
        for (PendingWrite each : pendingWrites.values()) {
            if (!log.isDurable(each.ticket)) break;
            if (each.holders.add(state.self)) durable.add(each);
        }
        durable.forEach(this::replyIfHeld);
    }

    private void replyIfHeld(PendingWrite writing) {
        if (!isHeldByEnough(writing) || !writing.holders.contains(state.self)) return;
        pendingWrites.remove(writing.dot());
        if (writing.holders.size() < state.replicas())
            state.mark(QuorumMark.WRITE_ACKNOWLEDGED_EARLY);
        state.out.reply(
                writing.id,
                new Outcome.Done(
                        Result.WRITTEN,
                        state.shard(),
                        positionOf(writing),
                        writing.header.stamp(),
                        state.evidence(writing.holders, Optional.empty())));
    }

    private boolean isHeldByEnough(PendingWrite writing) {
        if (writing.local && !state.localQuorums.majority().isMetBy(writing.holders)) return false;
        if (state.quorums().isQuorum(writing.holders, writing.needed)) return true;
        boolean enough =
                writing.sloppy && state.quorums().isSloppyQuorum(writing.holders, writing.needed);
        if (enough) state.mark(QuorumMark.WRITE_KEPT_BY_SPARE);
        return enough;
    }

    private static ReadPosition positionOf(PendingWrite writing) {
        TreeMap<WriterIncarnation, Long> seen = new TreeMap<>();
        seen.put(writing.dot().writer(), writing.dot().number());
        return new ReadPosition(
                new Position.SeenEvents(new VectorClock(seen)), writing.header.coordinatorTime());
    }

    /// Answers writes whose deadline has passed: their outcome is unknown.
    public void timeoutFired() {
        for (PendingWrite each : List.copyOf(pendingWrites.values())) {
            if (each.deadlineNanos > state.nanos()) break;
            pendingWrites.remove(each.dot());
            state.mark(QuorumMark.WRITE_UNKNOWN);
            state.out.reply(each.id, new Outcome.Unknown(describeUnknown(each)));
        }
        dotByCorrelationId
                .values()
                .removeIf(dot -> !pendingWrites.containsKey(dot) && !hints.isUnacknowledged(dot));
        if (!pendingWrites.isEmpty()) state.scheduleTimeout(state.timeoutNanos());
    }

    private String describeUnknown(PendingWrite writing) {
        String held =
                writing.local && !state.localQuorums.majority().isMetBy(writing.holders)
                        ? " is not held by " + state.localQuorums.describe()
                        : " is held by "
                                + writing.holders.size()
                                + " of the "
                                + writing.needed
                                + " replicas that it needs";
        return "the write to "
                + state.shard()
                + held
                + ": "
                + state.describeLiveness()
                + ". It will reach the others, unless those that hold it are lost";
    }
}

package io.capstan.replication.multiprimary;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.MutationHeader;
import io.capstan.replication.merge.SiblingWrites;
import io.capstan.replication.merge.WriteChecks;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Accepts the writes of clients, without asking any other replica. Once a write is durable here,
/// it is acknowledged and sent to the other members, in one batch with all that the same sync
/// covered. They do not acknowledge batches; a member that misses one [catches up][CatchUp].
final class LocalWrites {
    /// How far the times in a token may be ahead of this node's, in multiples of the clocks' error.
    private static final int MAX_TOKEN_LEAD = 6;

    /// A write that is not sent yet. `before`: the writes that were here when it was accepted.
    private record OwnWrite(
            Request request,
            HybridTime stamp,
            Delivery delivery,
            long index,
            VersionVector before) {}

    private final PrimaryState state;
    private final DeliveryLog log;
    private final Reports reports;
    private final CountedAnswers answers;
    private final WriteChecks checks;
    private final ArrayDeque<OwnWrite> pending = new ArrayDeque<>();
    final SiblingWrites siblingWrites;

    LocalWrites(
            PrimaryState state,
            DeliveryLog log,
            MemberProgress members,
            Reports reports,
            CountedAnswers answers) {
        this.state = state;
        this.log = log;
        this.reports = reports;
        this.answers = answers;
        checks = new WriteChecks(state, log);
        siblingWrites = new SiblingWrites(state, log, new PrimaryProgress(log, members, reports));
    }

    int pending() {
        return pending.size() + siblingWrites.pending();
    }

    void write(Request request, Command.ConditionalWrite operation) {
        Optional<Refusal> refused =
                checkConditions(operation)
                        .or(() -> checks.ofRows(operation))
                        .or(() -> checks.ofNode(operation, pending() + answers.size()))
                        .or(() -> state.refusalOf(request.replicaCount()));
        if (refused.isPresent()) state.out.reply(request.id(), refused.get());
        else if (state.policy.conflict() == ConflictRule.LWW)
            accept(request, operation, header -> header.rows(operation));
        else if (state.policy.conflict() == ConflictRule.CELLS)
            siblingWrites.writeCells(request, operation, this::accept);
        else siblingWrites.readRows(request, operation);
    }

    private static Optional<Refusal> checkConditions(Command.ConditionalWrite operation) {
        if (operation.conditions().isEmpty()) return Optional.empty();
        return Refusal.refused(
                ErrorCode.LEVEL_UNAVAILABLE,
                "a conditional write needs a table with one order of all writes to a row; use one with replication=raft");
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        return siblingWrites.fetched(ticket, answer, this::accept);
    }

    /// Time may have passed while the rows were read, so the seal and the age are checked here.
    private void accept(
            Request request, Command.ConditionalWrite operation, SiblingWrites.RowBuilder rows) {
        LatestWrites past = SessionPast.of(request.token()).causal();
        Optional<Refusal> refused =
                reports.refusalToServe()
                        .or(() -> checks.ofTime(operation.tag()))
                        .or(() -> checkToken(past))
                        .or(this::checkOwnTime);
        if (refused.isPresent()) {
            state.out.reply(request.id(), refused.get());
            return;
        }
        LogPrefix before = log.appended();
        // Such a write passes on the whole row, with versions that may have been copied.
        boolean passesOnCopies =
                state.policy.conflict() != ConflictRule.LWW && before.hasRowsAhead();
        VersionVector.Latest name = log.nextName();
        MutationHeader header =
                MutationHeader.of(name.dot(), operation.tag(), name.time(), state.policy.ttl());
        Delivery delivery =
                Delivery.write(
                        operation.tag(),
                        name,
                        rows.build(header),
                        passesOnCopies ? past.merge(before.past()) : past);
        log.append(delivery);
        pending.add(new OwnWrite(request, header.stamp(), delivery, log.last(), before.held()));
    }

    /// The times of a replica's writes rise, so one from the future would pass its time to all
    /// later rows. After this code, the router asks another replica.
    private Optional<Refusal> checkOwnTime() {
        long ahead =
                log.appended().held().latest(state.self).time().millis()
                        - state.now.hybrid().millis();
        if (ahead <= MAX_TOKEN_LEAD * state.options.maxClockErrorMillis()) return Optional.empty();
        return Refusal.refused(
                ErrorCode.LEVEL_UNPROVEN,
                state.node
                        + " has written to "
                        + state.shard()
                        + " at a time "
                        + ahead
                        + " ms ahead of its clock; use another node");
    }

    /// Readers inherit the times of the token, and would wait for them.
    private Optional<Refusal> checkToken(LatestWrites past) {
        long ahead = past.newest().millis() - state.now.hybrid().millis();
        if (ahead <= MAX_TOKEN_LEAD * state.options.maxClockErrorMillis()) return Optional.empty();
        return Refusal.refused(
                ErrorCode.CLOCK_AHEAD,
                "the session token names a write "
                        + ahead
                        + " ms ahead of the clock of "
                        + state.node
                        + "; check the clocks, or start a new session");
    }

    /// Call it when more entries are durable.
    void persisted() {
        List<OwnWrite> batch = new ArrayList<>();
        long bytes = 0;
        while (!pending.isEmpty() && pending.element().index <= log.durable()) {
            OwnWrite next = pending.remove();
            if (!batch.isEmpty()
                    && bytes + next.delivery.body().length() > state.options.maxAppendBytes()) {
                send(batch);
                batch.clear();
                bytes = 0;
            }
            batch.add(next);
            bytes += next.delivery.body().length();
            acknowledge(next);
        }
        if (!batch.isEmpty()) send(batch);
    }

    private void acknowledge(OwnWrite write) {
        HybridTime time = write.delivery.name().time();
        Position position =
                new Position.CausalPast(
                        LatestWrites.of(state.shard(), state.self, time), LatestWrites.NONE);
        Outcome.Done done =
                new Outcome.Done(
                        Result.WRITTEN,
                        state.shard(),
                        new ReadPosition(position, time),
                        write.stamp,
                        ReplicaEvidence.of(state.node, Optional.empty()));
        answers.answerOnceHeld(write.request, done, write.delivery.vector());
    }

    private void send(List<OwnWrite> batch) {
        if (!log.mayReport()) return;
        VersionVector requires =
                batch.getFirst().before.merge(batch.getLast().before.without(state.self));
        List<Delivery> writes = batch.stream().map(OwnWrite::delivery).toList();
        boolean isAlone = !state.otherMembers.isEmpty();
        for (Member member : state.otherMembers) {
            if (state.isDead(member)) continue;
            isAlone = false;
            state.send(
                    member,
                    new Writes(
                            state.epoch(),
                            reports.progressFor(member.replica()),
                            requires,
                            writes,
                            false));
        }
        if (isAlone) state.mark(MultiPrimaryMark.WRITE_ACCEPTED_ALONE);
    }
}

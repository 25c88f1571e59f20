package io.capstan.replication.quorum.read;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.ReplicaFrontier;
import io.capstan.replication.quorum.register.RegisterCoordinator;
import io.capstan.replication.quorum.repair.AntiEntropy;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Coordinates reads: asks for the rows of one replica and the digests of as many others as the
/// read needs, and for more until its level is proven. If the answers differ, the rows of all are
/// merged, and the read is answered once as many replicas as it needs hold the merged rows. So a
/// later read of as many replicas never misses what this one returned ([ReadRepair]).
///
/// If a replica is slow to answer, or to store what it lacks, another one is asked after a while. A
/// read at `local_majority` asks another region only for the proof of its level. At most
/// `maxPendingReads` reads are pending.
///
/// DeCandia et al., "Dynamo" (2007), section 4.5; Cassandra's blocking read repair.
public final class ReadCoordinator {
    private static final int REGISTERS_PER_PAGE = 64;

    /// With so many bytes of rows waiting for slow replicas, further long reads are refused.
    private static final long MAX_HELD_BYTES = 32 << 20;

    /// A shorter page is not counted.
    private static final int FREE_PAGE_BYTES = 4 << 10;

    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final StabilityTracker stabilityTracker;
    private final LevelVerifier levelVerifier;
    private final LocalReader localReader;
    private final ReadRepair repair;
    private final ReadRefusals refusals;
    private final RegisterCoordinator registers;
    private final AntiEntropy antiEntropy;
    private final LatencyEstimate latency = new LatencyEstimate();
    private final Map<Long, PendingRead> byCorrelationId = new LinkedHashMap<>();
    private final Set<PendingRead> pendingReads = new LinkedHashSet<>();
    private long heldBytes;

    public ReadCoordinator(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            LocalReader localReader,
            StabilityTracker stabilityTracker,
            RegisterCoordinator registers,
            AntiEntropy antiEntropy) {
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
        this.localReader = localReader;
        this.stabilityTracker = stabilityTracker;
        this.registers = registers;
        this.antiEntropy = antiEntropy;
        levelVerifier = new LevelVerifier(state, log);
        repair = new ReadRepair(state, log, closedTimestamps, stabilityTracker);
        refusals = new ReadRefusals(state);
    }

    public int pending() {
        return pendingReads.size();
    }

    public void read(Request request, Query query) {
        Optional<Refusal> refused = refusals.check(request, pendingReads.size());
        if (refused.isPresent()) {
            state.out.reply(request.id(), refused.get());
            return;
        }
        if (query instanceof Query.Get get && state.readsRegisters(request)) {
            registers.reads().read(request, get);
            return;
        }
        int needed = state.sizes.readQuorum(request.level(), request.replicaCount());
        begin(
                new PendingRead(
                        request,
                        withLimit(request, query),
                        needed,
                        state.now.hybrid(),
                        state.nanos(),
                        newDeadlineNanos()));
    }

    /// Deleted rows count towards the limit of a page. A linearizable scan of registers must read
    /// those that are not final ([RegisterReads]), so its page is large enough for many.
    private Query withLimit(Request request, Query query) {
        if (!(query instanceof Query.Scan scan)) return query;
        int least = state.readsRegisters(request) ? REGISTERS_PER_PAGE : 1;
        int limit = Math.clamp(scan.limit(), least, Query.MAX_ROWS);
        return new Query.Scan(scan.from(), scan.until(), limit, scan.after());
    }

    private long newDeadlineNanos() {
        return state.nanos() + state.timeoutNanos();
    }

    private void begin(PendingRead reading) {
        pendingReads.add(reading);
        reading.speculateAtNanos = state.nanos() + latency.timeoutNanos();
        if (!reading.skipsDeletedRows) localReader.readOwn(reading);
        reading.asked.add(state.self);
        List<Member> preferred = state.membersByPreference();
        if (isLocal(reading))
            for (Member member : state.localQuorums.majority().choose(reading.asked, preferred))
                ask(reading, member, true);
        for (Member member : state.quorums().choose(reading.asked, preferred, reading.needed))
            ask(reading, member, true);
        if (reading.skipsDeletedRows) readOwnLiveRows(reading);
        boolean asksOthers = reading.needed > 1 || isLocal(reading);
        state.scheduleTimeout(asksOthers ? latency.timeoutNanos() : state.timeoutNanos());
    }

    private boolean isLocal(PendingRead reading) {
        return state.localQuorums.applyTo(reading.request);
    }

    private boolean isQuorum(PendingRead reading, Collection<ReplicaId> those) {
        return state.quorums().isQuorum(those, reading.needed)
                && (!isLocal(reading) || state.localQuorums.majority().isMetBy(those));
    }

    /// The members have changed: pending reads start again.
    public void membersChanged() {
        for (PendingRead each : List.copyOf(pendingReads)) {
            pendingReads.remove(each);
            forget(each);
            begin(each.restarted(state.now.hybrid()));
        }
    }

    private void ask(PendingRead reading, Member member, boolean digest) {
        reading.asked.add(member.replica());
        send(reading, member, digest);
    }

    private void send(PendingRead reading, Member member, boolean digest) {
        long ask = state.nextCorrelationId(log.writer().epoch());
        byCorrelationId.put(ask, reading);
        reading.correlationIds.add(ask);
        if (reading.skipsDeletedRows && reading.query instanceof Query.Scan scan) {
            askForLiveRows(
                    reading, member, QuorumMessage.Read.ofLiveRows(ask, state.epoch(), scan));
            return;
        }
        boolean prove = LevelVerifier.isNeeded(reading.request);
        log.sendWhenEpochIsDurable(
                state.address(member),
                new QuorumMessage.Read(ask, state.epoch(), reading.query, digest, prove));
    }

    /// The member leaves out deleted rows that this replica holds, so it is told first what that
    /// is.
    private void askForLiveRows(PendingRead reading, Member member, QuorumMessage.Read read) {
        DotSet held = stabilityTracker.heldBy(member.replica());
        reading.held.put(member.replica(), held);
        antiEntropy.sendSummary(state.address(member), held.isEmpty());
        log.sendWhenEpochIsDurable(state.address(member), read);
    }

    // ---- answers ----------------------------------------------------------------------------

    /// This replica's own rows were read.
    void ownRowsRead(PendingRead reading, ReadPage page, ReplicaFrontier proven) {
        if (!pendingReads.contains(reading)) return;
        addAnswer(reading, state.self, new PendingRead.MemberAnswer(page.digest(), page), proven);
        holdOrRefuse(reading, page);
    }

    private void holdOrRefuse(PendingRead reading, ReadPage page) {
        long bytes = 0;
        for (VersionedRow row : page.rows()) bytes += row.weight();
        if (bytes < FREE_PAGE_BYTES || !pendingReads.contains(reading)) return;
        reading.heldBytes += bytes;
        heldBytes += bytes;
        if (heldBytes - reading.heldBytes < MAX_HELD_BYTES) return;
        pendingReads.remove(reading);
        forget(reading);
        state.out.reply(reading.request.id(), refusals.tooManyLongReads());
    }

    /// Reads this replica's own rows once enough others have answered. Only then it is known which
    /// deleted rows all of them hold.
    private void readOwnLiveRows(PendingRead reading) {
        reading.answers.remove(state.self);
        List<ReplicaId> answered = new ArrayList<>(reading.answers.keySet());
        answered.add(state.self);
        if (reading.query instanceof Query.Scan scan && isQuorum(reading, answered))
            localReader.readOwnLiveRows(reading, scan);
    }

    /// This replica's own rows were read, to be merged with those of the members `answered`. If one
    /// more has answered since, they are read again.
    void ownLiveRowsRead(
            PendingRead reading,
            ReadPage page,
            SeenRows skipped,
            ReplicaFrontier proven,
            Set<ReplicaId> answered) {
        if (!reading.answers.keySet().equals(answered)) return;
        reading.skipped = skipped;
        ownRowsRead(reading, page, proven);
    }

    public void rowsReceived(ReplicaId member, QuorumMessage.Rows rows) {
        closedTimestamps.frontierReceived(member, rows.frontier());
        PendingRead reading = byCorrelationId.remove(rows.correlationId());
        if (reading == null || !pendingReads.contains(reading)) return;
        latency.answered(state.nanos() - reading.startNanos);
        ReadPage page = new ReadPage(rows.rows(), rows.continuation());
        reading.pagesAwaited.remove(member);
        addAnswer(
                reading,
                member,
                new PendingRead.MemberAnswer(page.digest(), page),
                rows.frontier());
        holdOrRefuse(reading, page);
    }

    public void digestReceived(ReplicaId member, QuorumMessage.Digest digest) {
        closedTimestamps.frontierReceived(member, digest.frontier());
        PendingRead reading = byCorrelationId.remove(digest.correlationId());
        if (reading == null || !pendingReads.contains(reading)) return;
        latency.answered(state.nanos() - reading.startNanos);
        addAnswer(
                reading,
                member,
                new PendingRead.MemberAnswer(digest.digest(), null),
                digest.frontier());
    }

    private void addAnswer(
            PendingRead reading,
            ReplicaId member,
            PendingRead.MemberAnswer answer,
            ReplicaFrontier proven) {
        if (reading.merged != null) {
            addLateAnswer(reading, member, answer, reading.merged);
            return;
        }
        reading.answers.put(member, answer);
        reading.frontier = reading.frontier.merge(proven);
        if (reading.skipsDeletedRows && !member.equals(state.self)) {
            reading.held.put(member, withFrontier(reading.heldBy(member), proven));
            readOwnLiveRows(reading);
        } else {
            advance(reading);
        }
    }

    private static DotSet withFrontier(DotSet reported, ReplicaFrontier proven) {
        DotSet held = reported.copy();
        proven.held()
                .counts()
                .forEach((writer, count) -> held.add(writer, new DotSet.Interval(1, count)));
        return held;
    }

    /// One more replica has answered during the repair. It may hold the rows that another one does
    /// not store.
    private void addLateAnswer(
            PendingRead reading,
            ReplicaId member,
            PendingRead.MemberAnswer answer,
            ReadPage whole) {
        if (answer.page == null || reading.answers.putIfAbsent(member, answer) != null) return;
        repair.sendMissing(reading, member, answer.page, whole);
        finishIfRepaired(reading);
    }

    private void advance(PendingRead reading) {
        if (!hasQuorum(reading)) return;
        if (!levelVerifier.isProven(reading)) {
            widen(reading);
            requestSummaries(reading);
            return;
        }
        ReadPage page = reading.anyPage();
        if (page == null) return;
        if (reading.isUnanimous()) {
            if (reading.answers.size() > 1) state.mark(QuorumMark.DIGESTS_AGREED);
            finish(reading, page);
            return;
        }
        if (waitsForPages(reading)) return;
        reconcile(reading);
    }

    /// If deleted rows are skipped, this replica's own rows are always part of the answer: the
    /// others leave out what it holds.
    private boolean hasQuorum(PendingRead reading) {
        if (reading.skipsDeletedRows && !reading.answers.containsKey(state.self)) return false;
        return isQuorum(reading, reading.answers.keySet());
    }

    /// Also asks all members that were not asked yet. Earlier answers may still arrive.
    private void widen(PendingRead reading) {
        boolean any = false;
        for (Member member : state.membersByPreference()) {
            if (reading.asked.contains(member.replica())) continue;
            any = true;
            ask(reading, member, false);
        }
        if (!any) return;
        reading.widened = true;
        state.mark(QuorumMark.READ_WIDENED);
    }

    /// All members have answered, and do not prove that they hold what the session has seen. The
    /// missing write may be on its way from one member to another. Or there is a gap before it that
    /// nobody can fill, because its coordinator crashed. Or it is lost with the replicas that held
    /// it. Once all members hold the same mutations, this replica knows which.
    private void requestSummaries(PendingRead reading) {
        boolean all = reading.answers.size() > state.otherMembers.size();
        if (!all
                || !reading.summariesRequestedAt.equals(HybridTime.ZERO)
                || levelVerifier.isProvenByEvents(reading)) return;
        reading.summariesRequestedAt = state.now.hybrid();
        antiEntropy.requestSummaries();
        summaryReceived();
    }

    /// A member has sent its summary.
    public void summaryReceived() {
        for (PendingRead each : List.copyOf(pendingReads)) {
            boolean waits =
                    !each.summariesRequestedAt.equals(HybridTime.ZERO) && !each.sessionStateFound;
            if (!waits || !antiEntropy.haveAllAgreedSince(each.summariesRequestedAt)) continue;
            if (levelVerifier.lacksSessionState(each, log.heldMutations())) {
                refuseAsLost(each);
            } else {
                each.sessionStateFound = true;
                advance(each);
            }
        }
    }

    private void refuseAsLost(PendingRead reading) {
        pendingReads.remove(reading);
        forget(reading);
        state.out.reply(reading.request.id(), refusals.lost());
    }

    /// Asks for the rows behind a digest that differs; returns whether to wait for them. A replica
    /// that does not send them is skipped once the others are enough, unless its answer is part of
    /// a proof.
    private boolean waitsForPages(PendingRead reading) {
        List<ReplicaId> known = new ArrayList<>();
        for (Map.Entry<ReplicaId, PendingRead.MemberAnswer> each : reading.answers.entrySet()) {
            if (reading.pageOf(each.getValue()) != null) {
                known.add(each.getKey());
                continue;
            }
            if (!reading.pagesAwaited.add(each.getKey())) continue;
            state.mark(QuorumMark.DIGEST_DISAGREED);
            for (Member member : state.otherMembers)
                if (member.replica().equals(each.getKey())) send(reading, member, false);
        }
        if (known.size() == reading.answers.size()) return false;
        return LevelVerifier.isNeeded(reading.request) || !isQuorum(reading, known);
    }

    private void reconcile(PendingRead reading) {
        List<ReadPage> pages = new ArrayList<>();
        for (PendingRead.MemberAnswer each : reading.answers.values()) {
            ReadPage page = reading.pageOf(each);
            if (page != null) pages.add(page);
        }
        reading.merged =
                ReadPage.merge(
                        reading.query,
                        state.descriptor.partitioning(),
                        state.policy.conflict(),
                        pages);
        repair.begin(reading, reading.merged);
        finishIfRepaired(reading);
    }

    /// A member has written down what a read found missing there.
    public void repairAcknowledged(ReplicaId member, long ask) {
        PendingRead reading = repair.acknowledged(member, ask);
        if (reading != null) finishIfRepaired(reading);
    }

    /// What was written down here may be durable now.
    public void persisted() {
        repair.persisted().forEach(this::finishIfRepaired);
    }

    private void finishIfRepaired(PendingRead reading) {
        ReadPage whole = reading.merged;
        if (whole == null) return;
        if (!isQuorum(reading, reading.holders)) return;
        if (pendingReads.contains(reading)) finish(reading, whole);
    }

    // ---- replies ----------------------------------------------------------------------------

    private void finish(PendingRead reading, ReadPage page) {
        pendingReads.remove(reading);
        forget(reading);
        if (state.readsRegisters(reading.request)) {
            readRegisters(reading, page);
            return;
        }
        if (state.refuseIfUnchecked(reading.request.id(), page.rows())) return;
        ReplicaEvidence evidence =
                state.evidence(
                        reading.answers.keySet(), reading.asked, levelVerifier.staleness(reading));
        ReadResult found =
                reading.found.with(reading.query, page, reading.skipped, evidence, state);
        int shown = found.rows().size() - reading.found.rows().size();
        if (reading.query instanceof Query.Scan scan
                && isWorthContinuing(reading, scan, page, found, shown)) {
            Query.Scan rest =
                    new Query.Scan(
                            scan.from(), scan.until(), scan.limit() - shown, page.continuation());
            begin(reading.next(rest, found, state.now.hybrid(), state.nanos()));
            return;
        }
        state.out.reply(
                reading.request.id(), found.outcome(page.continuation(), state, levelVerifier));
    }

    /// If most registers of a page are deleted, the scan begins again and skips the final
    /// deletions.
    private void readRegisters(PendingRead reading, ReadPage page) {
        long deleted =
                page.rows().stream()
                        .filter(row -> state.visibleRows(row, reading.query).isEmpty())
                        .count();
        if (reading.query instanceof Query.Scan scan
                && !reading.skipsDeletedRows
                && 2 * deleted > page.rows().size()
                && stabilityTracker.findsFinalDeletions()) {
            if (stabilityTracker.finalMutations().stream().anyMatch(DotSet::isEmpty))
                antiEntropy.requestSummaries();
            begin(reading.next(scan, reading.found, state.now.hybrid(), state.nanos()));
        } else {
            registers.reads().readScanned(reading.request, page, reading.skipped);
        }
    }

    /// Whether a scan goes on here instead of returning a page that is nearly empty: most of its
    /// rows are deleted, and there is time left.
    private boolean isWorthContinuing(
            PendingRead reading, Query.Scan scan, ReadPage page, ReadResult found, int shown) {
        if (page.continuation().isEmpty() || shown >= scan.limit() || found.isFull()) return false;
        boolean isMostlyDeleted = reading.skipsDeletedRows || 2 * shown <= page.rows().size();
        return isMostlyDeleted && state.nanos() < reading.deadlineNanos - state.timeoutNanos() / 2;
    }

    private void forget(PendingRead reading) {
        heldBytes -= reading.heldBytes;
        reading.heldBytes = 0;
        reading.correlationIds.forEach(byCorrelationId::remove);
        repair.forget(reading);
    }

    /// Asks another replica where one is slow, and ends reads whose deadline has passed.
    public void timeoutFired() {
        long next = Long.MAX_VALUE;
        for (PendingRead each : List.copyOf(pendingReads)) {
            if (each.deadlineNanos <= state.nanos()) {
                giveUp(each);
                continue;
            }
            if (each.speculateAtNanos <= state.nanos()) speculate(each);
            next = Math.min(next, Math.min(each.deadlineNanos, each.speculateAtNanos));
        }
        if (next != Long.MAX_VALUE) state.scheduleTimeout(Math.max(0, next - state.nanos()));
    }

    private void speculate(PendingRead reading) {
        reading.speculateAtNanos = Long.MAX_VALUE;
        boolean repairs = reading.merged != null;
        if (!repairs && hasQuorum(reading) && reading.pagesAwaited.isEmpty()) return;
        for (Member member : state.membersByPreference()) {
            if (reading.asked.contains(member.replica()) || !counts(reading, member)) continue;
            state.mark(QuorumMark.READ_SPECULATED);
            ask(reading, member, false);
            return;
        }
    }

    private boolean counts(PendingRead reading, Member member) {
        return reading.needed > 1
                || !isLocal(reading)
                || state.localQuorums.majority().includes(member.node());
    }

    private void giveUp(PendingRead reading) {
        pendingReads.remove(reading);
        forget(reading);
        if (!reading.found.equals(ReadResult.NOTHING) && reading.query instanceof Query.Scan rest) {
            state.out.reply(
                    reading.request.id(),
                    reading.found.outcome(rest.after(), state, levelVerifier));
            return;
        }
        boolean unproven =
                hasQuorum(reading) && reading.merged == null && !levelVerifier.isProven(reading);
        state.mark(unproven ? QuorumMark.READ_UNPROVEN : QuorumMark.READ_EXPIRED);
        state.out.reply(
                reading.request.id(),
                unproven ? refusals.unproven(reading) : refusals.expired(reading));
    }
}

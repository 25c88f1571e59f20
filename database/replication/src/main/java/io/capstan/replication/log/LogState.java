package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.kernel.trace.TraceEvent;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;

/// The state that all parts of a replica share: term, vote, role, log, configuration and positions,
/// and the `now` and `out` of the current step.
///
/// Invariants
/// 1. `applied <= submitted <= commit <= log.lastIndex`, and `submitted <= log.durable`.
/// 2. The term never falls; the vote changes at most once within a term.
/// 3. Nothing that depends on the term or the vote is sent before both are durable ([#respond]).
public class LogState {
    public static final Timer ELECTION = new Timer("election");
    public static final Timer HEARTBEAT = new Timer("heartbeat");
    public static final Timer FLUSH = new Timer("flush");
    public static final Timer READS = new Timer("reads");
    public static final Timer SNAPSHOT = new Timer("snapshot");
    public static final Timer TRANSFER = new Timer("transfer");

    public final ReplicaId self;
    public final NodeId node;
    public final ReplicationOptions options;
    public final ShardPrograms programs;
    public boolean commitWait;
    public final Randomness random;
    public final long electionTimeoutNanos;
    public final boolean createdWithGroup;
    public final EntryLog log;
    public final ConfigurationHistory configurations;

    public Role role = new Role.Follower(ReplicaId.NONE);
    public HardState hard;
    public long commit;
    public long submitted;
    public long applied;

    /// The index up to which the log is known to equal that of the current leader.
    public long verified;

    /// The replica has no state of the shard yet: it accepts no entries and starts no election.
    public boolean uninitialized;

    /// The node is stopping: the replica starts no election, and hands over its leadership.
    public boolean stopping;

    public ResourcePressure.Level diskLevel = ResourcePressure.Level.NORMAL;
    public boolean quiescent;

    /// When the last message of the current leader arrived. Nobody else gets a vote within an
    /// election timeout of it.
    public long contactNanos;

    public boolean hadContact;

    public CurrentTime now;
    public Outbox<TermMessage> out;

    private long hardTicket;
    private long durableTicket;
    private final EnumSet<LogMark> marked = EnumSet.noneOf(LogMark.class);
    private final Set<CoverageMark> protocolMarks = new LinkedHashSet<>();
    private ReplicaId publishedLeader = ReplicaId.NONE;
    private long publishedTerm = -1;

    public LogState(ReplicaContext context, RecoveredState recovered) {
        this(
                context,
                recovered,
                recovered.hardState().map(HardState::decoded).orElse(HardState.NONE));
    }

    /// For a protocol that overrides [#encode], and has read the shared part of its hard state.
    @SuppressWarnings("NullAway.Init") // now and out are set before every step
    protected LogState(ReplicaContext context, RecoveredState recovered, HardState read) {
        self = context.self();
        node = context.node();
        options = context.options();
        programs = context.programs();
        commitWait = context.policy().commitWait();
        random = context.random();
        electionTimeoutNanos = options.electionTimeout().toNanos();
        createdWithGroup = recovered.createdWithGroup();
        // A shard that was split off begins with a state, but without entries or a hard state.
        boolean isEmpty = recovered.lastIndex() == recovered.previousIndex();
        HybridTime stateStamp = isEmpty ? context.appliedStamp() : HybridTime.ZERO;
        log = new EntryLog(recovered, HybridTime.max(read.floor(), stateStamp));
        // An entry proves that its term existed, even if the term itself was not durable yet.
        hard = log.lastTerm() > read.term() ? read.withVote(log.lastTerm(), ReplicaId.NONE) : read;
        configurations = new ConfigurationHistory(recovered);
        commit = recovered.appliedIndex();
        submitted = commit;
        applied = commit;
        uninitialized = recovered.descriptor().epoch() == 0;
    }

    /// Begins a step.
    public void enter(CurrentTime stepNow, Outbox<TermMessage> stepOut) {
        now = stepNow;
        out = stepOut;
    }

    /// The message that carries `request`. A protocol may add fields of its own.
    public TermMessage messageFor(LogMessage.AppendRequest request) {
        return request;
    }

    /// The message that acknowledges the log up to `match`.
    public TermMessage acknowledgement(long match) {
        return new LogMessage.AppendResponse(term(), match);
    }

    public long term() {
        return hard.term();
    }

    public boolean isDiskStalled() {
        return diskLevel == ResourcePressure.Level.STALLED;
    }

    public long nanos() {
        return now.monotonicNanos();
    }

    /// The leader of this term, if it is known.
    public ReplicaId leader() {
        return switch (role) {
            case Role.Follower follower -> follower.leader();
            case Leader leader -> self;
            case Role.Candidate c -> ReplicaId.NONE;
        };
    }

    public NodeId leaderNode() {
        return nodeOf(leader());
    }

    public NodeId nodeOf(ReplicaId replica) {
        return configurations.descriptor().nodeOf(replica).orElse(NodeId.NONE);
    }

    public ActorAddress addressOf(ReplicaId replica) {
        return new ActorAddress(nodeOf(replica), configurations.descriptor().shard(), replica);
    }

    public boolean isVoter() {
        return !uninitialized && configurations.configuration().isVoter(self);
    }

    /// Whether the replica may become leader: as a voter, or to commit its own removal.
    public boolean mayLead() {
        return isVoter() || (!uninitialized && configurations.isCommittedVoter(self, commit));
    }

    /// Writes term, vote and the rest of the hard state; the ticket covers it.
    public long persist(HardState next) {
        hard = next;
        hardTicket = out.persist(new LogRecord.HardState(encode(next)));
        return hardTicket;
    }

    /// Writes a change of the log; the ticket covers it.
    public long persistLog(LogRecord change) {
        return out.persist(change);
    }

    /// A protocol may store more than the shared parts need.
    protected Bytes encode(HardState next) {
        return next.encoded();
    }

    /// What messages call the replicas whose answers a leader needs.
    protected String quorumName() {
        return "majority";
    }

    /// Whether a receipt may name this member as a holder of the committed entry at `index`.
    protected boolean holdsCommitted(Progress peer, long index) {
        return peer.match() >= commit;
    }

    public void persisted(long ticket) {
        durableTicket = Math.max(durableTicket, ticket);
    }

    public boolean isDurable(long ticket) {
        return ticket <= durableTicket;
    }

    /// Sends a message once the hard state and everything up to `ticket` is durable (0: only the
    /// hard state).
    public void respond(long ticket, ActorAddress to, TermMessage message) {
        long awaited = Math.max(ticket, hardTicket);
        if (isDurable(awaited)) out.send(to, message);
        else out.sendWhenDurable(awaited, to, message);
    }

    public void refuse(RequestId id, ErrorCode code, String text) {
        out.reply(id, new Refusal(code, text));
    }

    /// Redirects the client to the leader, or refuses the request if none is known.
    public void redirect(RequestId id) {
        NodeId leader = leaderNode();
        if (leader.isNone() || leader().equals(self)) {
            refuse(
                    id,
                    ErrorCode.NO_LEADER,
                    "shard "
                            + configurations.descriptor().shard()
                            + " has no leader that "
                            + node
                            + " knows of; an election takes about "
                            + options.electionTimeout().toMillis()
                            + " ms. Retry, or read with consistency=eventual");
        } else {
            long epoch = configurations.descriptor().epoch();
            out.reply(
                    id, new Outcome.Redirected(configurations.descriptor().shard(), leader, epoch));
        }
    }

    public void schedule(Timer timer, long nanos) {
        out.schedule(timer, nanos <= 0 ? Duration.ZERO : Duration.ofNanos(nanos));
    }

    public void trace(String kind, String detail) {
        out.publish(new ActorEvent.TraceRecorded(new TraceEvent(kind, detail)));
    }

    /// Publishes a coverage mark the first time it is reached.
    public void mark(LogMark mark) {
        if (!marked.add(mark)) return;
        out.publish(new ActorEvent.MarkReached(mark));
    }

    /// The same for a protocol's own mark.
    public void mark(CoverageMark mark) {
        if (protocolMarks.add(mark)) out.publish(new ActorEvent.MarkReached(mark));
    }

    /// Publishes a coverage mark every time it is reached, for marks that a campaign counts.
    public void count(LogMark mark) {
        marked.add(mark);
        out.publish(new ActorEvent.MarkReached(mark));
    }

    /// Publishes the leader if it has changed.
    public void publishLeadership() {
        ReplicaId leader = leader();
        if (leader.equals(publishedLeader) && term() == publishedTerm) return;
        publishedLeader = leader;
        publishedTerm = term();
        out.publish(new ActorEvent.LeaderKnown(leader, leaderNode(), term()));
    }
}

package io.capstan.replication.paxos;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.log.HardState;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.Progress;
import io.capstan.replication.log.TermMessage;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The shared state of a replica, and what a Paxos acceptor adds to it. The term is the promised
/// ballot, and the vote is the proposer to which it was promised.
///
/// The node's log has no gaps, and its ballots never fall. Accepted slots that do not fit into it
/// are *detached*: they are stored with the hard state until the log reaches them.
///
/// ```
/// slot      4  5  6  7  8  9
/// log       2  3  3              ballots; slot 7 was lost on its way
/// detached              3  3
/// ```
///
/// Invariants
/// 1. Every detached slot lies after the end of the log.
/// 2. If the log ends with ballot b, all of it has the values that the leader of b had.
/// 3. The ballot of a chosen slot in the log is at least that in which it was committed.
/// 4. Only the slots of the log's last ballot can be open: a new ballot overwrites the log from the
///    commit index on. This tells a restarted replica what is chosen. If it took such a slot for
///    open, the next phase one would drop its value as older than the established ballot.
/// 5. The records of one step are durable together or not at all, since the node writes a turn as
///    one batch. So a slot that moves between the log and the detached ones is never in neither.
final class PaxosState extends LogState {
    /// The commit index is stored whenever the log has grown by this many bytes. After a restart
    /// the later slots count as open: they are read into memory, and a new leader proposes them
    /// again.
    private static final int BYTES_PER_STORED_COMMIT = 256 << 10;

    final NavigableMap<Long, Entry> detached = new TreeMap<>();

    /// The first free slot of the last ballot that this replica has won.
    long firstSlot;

    /// At the leader: the slots that each acceptor has accepted out of order in this ballot.
    final NavigableMap<ReplicaId, List<SlotRange>> acceptedBeyond = new TreeMap<>();

    /// A change of the policy can alter the size of phase one, and nothing else.
    QuorumSystem quorums;

    /// The commit index, as far as the hard state and the log show it after a restart.
    final long recoveredCommit;

    /// The highest ballot whose leader's first free slot has reached this log. The replica then has
    /// all values which that leader recovered, and no other value of a lower ballot was committed.
    long established;

    private long detachedTicket;
    private long countedIndex;
    private long unstoredBytes;
    private ShardDescriptor lastDescriptor;

    PaxosState(ReplicaContext context, RecoveredState recovered) {
        this(
                context,
                recovered,
                recovered.hardState().map(AcceptorRecord::decoded).orElse(AcceptorRecord.NONE));
    }

    private PaxosState(ReplicaContext context, RecoveredState recovered, AcceptorRecord stored) {

        super(context, recovered, stored.shared());
        quorums = PaxosRules.quorumsOf(context.policy());
        long chosen = Math.max(stored.commit(), endOfOlderBallots());
        recoveredCommit = Math.max(commit, Math.min(chosen, log.lastIndex()));
        established = stored.established();
        for (Entry slot : stored.detached()) detached.put(slot.index(), slot);
        forgetDetachedInLog();
        countedIndex = log.lastIndex();
        lastDescriptor = configurations.descriptor();
        verified = log.lastTerm() == term() ? log.lastIndex() : recoveredCommit;
    }

    @Override
    public TermMessage messageFor(LogMessage.AppendRequest request) {
        return new PaxosMessage.Accept(request, firstSlot);
    }

    @Override
    public TermMessage acknowledgement(long match) {
        return new PaxosMessage.Accepted(term(), match, List.of());
    }

    private long endOfOlderBallots() {
        return log.backOff(log.lastIndex(), log.lastTerm() - 1);
    }

    /// Forgets the detached slots that the log or a snapshot has reached; returns whether any were.
    boolean forgetDetachedInLog() {
        if (detached.isEmpty() || detached.firstKey() > log.lastIndex()) return false;
        detached.headMap(log.lastIndex(), true).clear();
        return true;
    }

    /// The entry of a slot that is not known to be chosen; all of these are in memory.
    Entry openSlot(long slot) {
        Entry entry = log.entry(slot);
        if (entry == null) throw Invariant.violation("open slot %s is not in %s", slot, log);
        return entry;
    }

    /// Stores a change of [#detached] or [#established].
    void store() {
        detachedTicket = persist(hard);
    }

    boolean areDetachedDurable() {
        return isDurable(detachedTicket);
    }

    /// At the end of a step: stores the commit index if it is due. That is only ever the case
    /// beside new entries, so it costs no sync, and no answer has to wait for it. It is due with
    /// every new configuration, because that shows the one before to be chosen, whose predecessor's
    /// voters may then leave.
    @SuppressWarnings("ReferenceEquality") // each entry brings a descriptor of its own
    void storeCommitIfDue() {
        for (long slot = Math.max(countedIndex, log.previousIndex()) + 1;
                slot <= log.lastIndex();
                slot++) {
            Entry entry = log.entry(slot);
            if (entry != null) unstoredBytes += entry.weight();
        }
        countedIndex = log.lastIndex();
        if (unstoredBytes < BYTES_PER_STORED_COMMIT
                && configurations.descriptor() == lastDescriptor) return;
        unstoredBytes = 0;
        lastDescriptor = configurations.descriptor();
        out.persist(new LogRecord.HardState(encode(hard)));
    }

    @Override
    protected Bytes encode(HardState next) {
        return new AcceptorRecord(next, commit, established, List.copyOf(detached.values()))
                .encoded();
    }

    /// Whether the leader knows that this acceptor has durably accepted the slot.
    boolean hasAccepted(Progress peer, long slot) {
        if (peer.match() >= slot) return true;
        for (SlotRange range : acceptedBeyond.getOrDefault(peer.member.replica(), List.of()))
            if (range.contains(slot)) return true;
        return false;
    }

    @Override
    protected boolean holdsCommitted(Progress peer, long index) {
        return hasAccepted(peer, index);
    }

    @Override
    protected String quorumName() {
        return "quorum";
    }

    void checkInvariants() {
        Invariant.check(
                detached.isEmpty() || detached.firstKey() > log.lastIndex(),
                "detached slots %s within %s",
                detached.keySet(),
                log);
        Invariant.check(endOfOlderBallots() <= commit, "open slots of two ballots in %s", log);
        Invariant.check(established <= term(), "established %s, promised %s", established, term());
    }
}

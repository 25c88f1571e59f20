package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Appends entries to the leader's log and sends them to the members.
///
/// Entries that are appended in one turn are sent together: one record for the disk and one message
/// per member, when the flush timer (of zero) fires after the other inputs of the turn, or
/// [sooner][#shouldFlushAtOnce]. Disk and network work in parallel; the leader counts its own copy
/// only up to what its disk has confirmed.
///
/// Invariants
/// 1. A leader never overwrites or removes entries of its own log.
/// 2. An entry is committed when a quorum holds it durably *and it is of the leader's own term*;
///    older entries are committed with it.
/// 3. Timestamps strictly increase along the log, and no entry gets one at or below a closed
///    timestamp.
///
/// Raft thesis 3.5, 3.6.2 (figure 3.7: why only the own term counts), 10.2.1.
public final class LogReplication {
    private final LogReplica<?> replica;
    private final LogState state;
    private final WireWriter writer = new WireWriter();
    private final ToLongFunction<ReplicaId> matchIndexes = this::matchIndexOf;
    private boolean flushing;
    private LogMessage.@Nullable AppendRequest lastRequest;
    private @Nullable TermMessage lastMessage;

    public LogReplication(LogReplica<?> replica, LogState state) {
        this.replica = replica;
        this.state = state;
    }

    // ------------------------------------------------------------------ appending

    /// A client sent a command to this replica.
    public void propose(Command command) {
        RequestId id = command.tag().id();
        if (!(state.role instanceof Leader leader)) {
            state.redirect(id);
            return;
        }
        if (replica.transfer.isPending()) {
            replica.transfer.refuseProposal(id);
            return;
        }
        if (!hasRoomFor(command)) {
            String text =
                    "the disk of the node that leads this shard ("
                            + state.node
                            + ") is full; "
                            + (state.diskLevel.takesDeletions()
                                    ? "delete rows, drop tables or free space there, then retry"
                                    : "free space there, then retry");
            state.refuse(id, ErrorCode.DISK_FULL, text);
            return;
        }
        if (isTailFull(leader)) {
            refuseAsFull(id, leader);
            return;
        }
        writer.clear();
        CommandCodec.INSTANCE.write(command, writer);
        leader.latestNamedTime = HybridTime.max(leader.latestNamedTime, command.after());
        // A transaction's coordinator has already named such a time.
        if (state.commitWait && !command.isTransactional())
            leader.latestNamedTime =
                    HybridTime.max(
                            leader.latestNamedTime,
                            HybridTime.ofMillis(state.now.wall().latestMillis()));
        append(leader, Entry.Kind.COMMAND, writer.bytes(), command);
        if (command instanceof TransactionCommand.Prepare
                || command instanceof TransactionCommand.Stage)
            leader.lastPrepareIndex = state.log.lastIndex();
    }

    /// Appends an empty entry with a timestamp after `time`.
    public void appendNoopAfter(Leader leader, HybridTime time) {
        leader.latestNamedTime = HybridTime.max(leader.latestNamedTime, time);
        append(leader, Entry.Kind.NOOP, Bytes.EMPTY, null);
    }

    /// The system table is exempt: it is small, and dropping a table writes to it.
    private boolean hasRoomFor(Command command) {
        boolean system = state.configurations.descriptor().shard().equals(ShardId.SYSTEM);
        return state.diskLevel.takes(command, state.programs)
                || (system && state.diskLevel.takesDeletions());
    }

    private boolean isTailFull(Leader leader) {
        return state.log.lastIndex() - state.commit >= state.options.maxUncommittedEntries()
                || leader.uncommittedBytes >= state.options.maxUncommittedBytes();
    }

    private void refuseAsFull(RequestId id, Leader leader) {
        state.mark(LogMark.UNCOMMITTED_TAIL_FULL);
        state.refuse(
                id,
                ErrorCode.OVERLOADED,
                "shard "
                        + state.configurations.descriptor().shard()
                        + " has "
                        + (state.log.lastIndex() - state.commit)
                        + " commands of "
                        + leader.uncommittedBytes
                        + " bytes waiting for a "
                        + state.quorumName()
                        + "; retry later");
    }

    /// Appends an entry to the leader's log. It is sent with the next [#flush].
    public void append(Leader leader, Entry.Kind kind, Bytes body, @Nullable Command command) {
        long index = state.log.lastIndex() + 1;
        Entry entry = new Entry(index, state.term(), stamp(leader, index), kind, body);
        state.log.append(entry, command);
        leader.uncommittedBytes += entry.weight();
        leader.lastActivityNanos = state.nanos();
        if (flushing) return;
        flushing = true;
        state.schedule(LogState.FLUSH, 0);
    }

    /// A timestamp later than those in the log, later than everything closed, and later than
    /// anything a previous leader may have closed: a new leader starts at the latest time that it
    /// could be now.
    private HybridTime stamp(Leader leader, long index) {
        HybridTime floor = HybridTime.max(state.log.lastStamp(), leader.closed).next();
        floor = HybridTime.max(floor, leader.latestNamedTime.next());
        HybridTime stamp = HybridTime.max(state.now.hybrid(), floor);
        if (index > leader.firstIndex) return stamp;
        return HybridTime.max(stamp, HybridTime.ofMillis(state.now.wall().latestMillis() + 1));
    }

    /// Writes new entries to the disk.
    public void write() {
        flushing = false;
        if (!state.log.hasUnwritten()) return;
        state.log.wrote(state.persistLog(new LogRecord.Append(state.log.unwritten())));
    }

    /// Waiting for the flush timer costs a turn, and gives larger messages. The only member of a
    /// shard sends none.
    boolean shouldFlushAtOnce() {
        return flushing && state.role instanceof Leader leader && leader.peers.length == 0;
    }

    /// Writes new entries to the disk and sends them to all members.
    public void flush() {
        write();
        if (!(state.role instanceof Leader leader)) return;
        for (Progress peer : leader.peers) replicate(leader, peer);
        lastRequest = null;
    }

    // ------------------------------------------------------------------ sending

    /// Updates the list of peers to the configuration in force; members that remain keep their
    /// progress.
    public void resetPeers(Leader leader) {
        List<Member> members = state.configurations.descriptor().members();
        Progress[] peers = new Progress[members.size()];
        int count = 0;
        for (Member member : members) {
            if (member.replica().equals(state.self)) continue;
            Progress known = leader.peer(member.replica());
            peers[count++] = known != null ? known : newProgress(member);
        }
        leader.peers = Arrays.copyOf(peers, count);
    }

    private Progress newProgress(Member member) {
        ActorAddress address =
                new ActorAddress(
                        member.node(), state.configurations.descriptor().shard(), member.replica());
        return new Progress(
                member, address, replica.firstIndexToSend(), state.nanos(), state.options);
    }

    /// Sends this member the entries that it lacks, as far as the limits allow.
    public void replicate(Leader leader, Progress peer) {
        while (peer.maySend(state.options)) {
            boolean idle = peer.mode() == Progress.Mode.REPLICATE;
            if (peer.next() > state.log.lastIndex() && idle) return;
            if (peer.next() <= state.log.previousIndex()) {
                replica.snapshotSender.begin(leader, peer);
                return;
            }
            if (peer.next() <= state.log.lastIndex() && !state.log.isCached(peer.next())) {
                fetch(peer);
                return;
            }
            int most = state.options.maxAppendEntries();
            send(leader, peer, state.log.slice(peer.next(), most, state.options.maxAppendBytes()));
        }
        if (peer.mode() == Progress.Mode.REPLICATE && peer.isFull(state.options))
            state.mark(LogMark.INFLIGHT_FULL);
    }

    private void send(Leader leader, Progress peer, List<Entry> entries) {
        long previous = peer.next() - 1;
        LogMessage.AppendRequest request = lastRequest;
        TermMessage message = lastMessage;
        // Members at the same position get the same message object, so it is encoded only once.
        if (request == null
                || message == null
                || request.term() != state.term()
                || request.previousIndex() != previous
                || request.entries().size() != entries.size()
                || request.commit() != replica.commitForFollowers()) {
            closeTimestamp(leader);
            request =
                    new LogMessage.AppendRequest(
                            state.term(),
                            previous,
                            state.log.termAt(previous),
                            entries,
                            replica.commitForFollowers(),
                            leader.closed,
                            state.log.lastIndex());
            message = state.messageFor(request);
            lastRequest = request;
            lastMessage = message;
        }
        state.out.send(peer.address, message);
        int bytes = 0;
        for (int i = 0; i < entries.size(); i++) bytes += entries.get(i).weight();
        peer.sent(previous + entries.size(), bytes, leader.lease.lastRound());
    }

    /// Closes a timestamp: the leader will give no entry a timestamp at or below the earliest time
    /// that it could be now. It does so only while its lease holds, because then no other leader
    /// adds entries, and the next one starts later. And it does so only once an entry of its term
    /// is committed: until then, entries of an older leader with early timestamps may still be
    /// appended after ours.
    public void closeTimestamp(Leader leader) {
        if (!replica.hasLease(leader) || state.commit < leader.firstIndex) return;
        long earliest = state.now.wall().earliestMillis();
        leader.closed = HybridTime.max(leader.closed, HybridTime.ofMillis(earliest).previous());
        replica.reads.closed(leader.closed, state.log.lastIndex());
    }

    private void fetch(Progress peer) {
        state.mark(LogMark.ENTRIES_FETCHED);
        long until =
                Math.min(peer.next() + state.options.maxAppendEntries(), state.log.lastIndex() + 1);
        peer.fetching =
                state.out.fetch(
                        new FetchRequest.Entries(
                                peer.next(), until, state.options.maxAppendBytes()));
    }

    /// Entries that were no longer in memory have been read. Returns whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        if (!(state.role instanceof Leader leader)) return false;
        for (Progress peer : leader.peers) {
            if (peer.fetching != ticket) continue;
            peer.fetching = 0;
            if (answer instanceof FetchResult.Entries found && isNext(peer, found.entries()))
                send(leader, peer, found.entries());
            replicate(leader, peer);
            return true;
        }
        return false;
    }

    private boolean isNext(Progress peer, List<Entry> entries) {
        return peer.maySend(state.options)
                && !entries.isEmpty()
                && entries.getFirst().index() == peer.next()
                && peer.next() > state.log.previousIndex()
                && state.log.termAt(entries.getLast().index()) == entries.getLast().term();
    }

    // ------------------------------------------------------------------ answers

    public void on(ActorAddress from, LogMessage.AppendResponse response) {
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null) return;
        peer.heardNanos = state.nanos();
        acknowledged(leader, peer, response.match());
    }

    /// Everything up to `match` is durable at this member.
    public void acknowledged(Leader leader, Progress peer, long match) {
        Invariant.check(match <= state.log.lastIndex(), "%s acknowledged %s", peer.member, match);
        boolean news = peer.acknowledge(match);
        switch (peer.mode()) {
            case PROBE -> {
                peer.probing = false;
                if (news || match == peer.next() - 1) {
                    state.mark(LogMark.PROBE_TO_REPLICATE);
                    peer.becomeReplicate();
                }
            }
            case REPLICATE -> {}
            case SNAPSHOT -> replica.snapshotSender.acknowledged(peer);
        }
        if (news) advanceCommit(leader);
        if (!(state.role instanceof Leader)) return;
        replicate(leader, peer);
        lastRequest = null;
        if (news) replica.transfer.logAdvanced(leader, peer);
    }

    public void on(ActorAddress from, LogMessage.AppendRejected rejected) {
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null) return;
        peer.heardNanos = state.nanos();
        if (rejected.uninitialized()) {
            replica.snapshotSender.begin(leader, peer);
            return;
        }
        switch (peer.mode()) {
            case PROBE -> {
                if (rejected.rejectedIndex() != peer.next() - 1) return;
                // The member had acknowledged this entry, and has lost it. Answering would cause an
                // endless loop.
                if (rejected.rejectedIndex() <= peer.match()) return;
                peer.becomeProbe(
                        Math.min(nextAfter(rejected), Math.max(rejected.rejectedIndex(), 1)));
            }
            case REPLICATE -> {
                if (rejected.rejectedIndex() <= peer.match()) return;
                state.mark(LogMark.REPLICATE_TO_PROBE);
                peer.becomeProbe(peer.match() + 1);
            }
            case SNAPSHOT -> {
                return;
            }
        }
        replicate(leader, peer);
        lastRequest = null;
    }

    /// The next index to send after a rejection. It skips whole terms, so that a long conflict
    /// costs one round trip per term. If the two logs separated before this one begins, the result
    /// lies before the log, and a snapshot follows.
    private long nextAfter(LogMessage.AppendRejected rejected) {
        if (rejected.hintIndex() < state.log.previousIndex()) return rejected.hintIndex() + 1;
        long meet = state.log.backOff(rejected.hintIndex(), rejected.hintTerm());
        return state.log.termAt(meet) > rejected.hintTerm() ? Math.max(meet, 1) : meet + 1;
    }

    // ------------------------------------------------------------------ commitment

    /// Counts copies. The leader's own counts only as far as its disk has it.
    public long heldByQuorum() {
        return replica.quorum().reached(matchIndexes);
    }

    /// Commits what the protocol allows.
    public void advanceCommit(Leader leader) {
        long reached = replica.committable(leader);
        if (reached <= state.commit) return;
        if (state.log.termAt(reached) != state.term()) {
            state.mark(LogMark.OLD_TERM_NOT_COUNTED);
            return;
        }
        state.mark(LogMark.COMMITTED_BY_COUNTING);
        long before = state.commit;
        for (long index = before + 1; index <= reached; index++) {
            Entry entry = state.log.entry(index);
            if (entry != null && index >= leader.firstIndex)
                leader.uncommittedBytes -= entry.weight();
        }
        replica.applier.commitTo(reached);
        if (before < leader.firstIndex) replica.reads.readIndex().termCommitted(leader);
        replica.reconfiguration.committed();
    }

    private long matchIndexOf(ReplicaId member) {
        if (!(state.role instanceof Leader leader)) return 0;
        if (member.equals(state.self)) return state.log.durable();
        Progress peer = leader.peer(member);
        return peer == null ? 0 : peer.match();
    }
}

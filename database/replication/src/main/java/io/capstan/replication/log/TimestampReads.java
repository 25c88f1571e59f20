package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Serves reads that name their time. Such a read needs every entry with a timestamp up to that
/// time, and the certainty that no further one will get such a timestamp, under any leader.
///
/// There are three proofs.
/// 1. At any replica: the time is closed, or a committed entry has a later timestamp.
/// 2. At the leader: its clock is past the time and its lease lasts beyond it. The next leader
///    starts after the lease, or receives this clock with the transfer.
/// 3. Otherwise the leader appends an entry with a later timestamp and waits for the first proof. A
///    heartbeat round would not do, because a follower that restarts forgets its clock.
final class TimestampReads {
    /// The most comparisons of keys that a read spends to avoid waiting for uncommitted entries.
    private static final int MAX_COMPARISONS = 512;

    private record WaitingRead(Reads.PendingRead read, HybridTime time, long index) {}

    private final LogReplica<?> replica;
    private final LogState state;
    private final Reads reads;
    private final List<WaitingRead> waiting = new ArrayList<>();
    private HybridTime turnOfLastNoop = HybridTime.ZERO;

    TimestampReads(LogReplica<?> replica, LogState state, Reads reads) {
        this.replica = replica;
        this.state = state;
        this.reads = reads;
    }

    int pending() {
        return waiting.size();
    }

    void read(Request request, TransactionQuery.Read read) {
        HybridTime time = read.time().time();
        if (read.time().isExact() && isComplete(time)) serve(request.id(), state.submitted);
        else if (!(state.role instanceof Leader leader)) state.redirect(request.id());
        else if (isCoveredByLease(leader, time))
            serve(request.id(), lastIndexThatMayWrite(read.target()));
        else if (replica.transfer.isPending()) replica.transfer.refuseProposal(request.id());
        else if (reads.isFull()) reads.refuseAsFull(request.id());
        else awaitLaterEntry(leader, request, time, read.time().isExact());
    }

    private boolean isComplete(HybridTime time) {
        return !time.isAfter(HybridTime.max(reads.closed(), replica.applier.submittedStamp()));
    }

    private boolean isCoveredByLease(Leader leader, HybridTime time) {
        return reads.readIndex().canServeByLease(leader)
                && state.now.hybrid().isAfter(time)
                && time.millis()
                        < state.now.wall().earliestMillis()
                                + leader.lease.remainingMillis(
                                        state.now, state.options.maxClockDrift());
    }

    boolean allowsCall(Leader leader, TransactionQuery.Read read, long applied) {
        return isCoveredByLease(leader, read.time().time())
                && lastIndexThatMayWrite(read.target()) <= applied;
    }

    private long lastIndexThatMayWrite(RowsToRead target) {
        return switch (target) {
            case RowsToRead.Keys(List<Bytes> keys) ->
                    lastWrite(state, state.commit, keys.size(), keys::contains);
            case RowsToRead.Page page -> lastWrite(state, state.commit, 1, page.keys()::contains);
            case RowsToRead.Part _, RowsToRead.Recheck _ -> state.log.lastIndex();
        };
    }

    /// The last entry after `floor` that may write one of the keys, or else `floor`. A test of a
    /// key costs so many `comparisons`.
    static long lastWrite(LogState state, long floor, int comparisons, Predicate<Bytes> keys) {
        long index = state.log.lastIndex();
        for (int spent = 0; index > floor; index--) {
            Command command = state.log.proposedAt(index);
            if (command == null
                    || command instanceof Command.Program
                    || command instanceof TransactionCommand.Stage
                    || (command instanceof TransactionCommand.Commit commit
                            && commit.clearsUntil().isPresent())) return index;
            spent += 1 + command.writes().size() * comparisons;
            if (spent > MAX_COMPARISONS) return index;
            for (Mutation write : command.writes()) if (keys.test(write.key())) return index;
        }
        return index;
    }

    private void awaitLaterEntry(Leader leader, Request request, HybridTime time, boolean isExact) {
        if (time.isAfter(state.log.lastStamp()) || (!isExact && mayBeDeposed(leader))) {
            replica.replication.appendNoopAfter(leader, time);
            turnOfLastNoop = state.now.hybrid();
        }
        Reads.PendingRead read =
                new Reads.PendingRead(request.id(), request.tag().expiry(), state.nanos(), 0);
        waiting.add(new WaitingRead(read, time, state.log.lastIndex()));
        serveComplete();
        reads.scheduleTimer();
    }

    /// A read of the newest rows also needs the proof that no other leader has newer ones: the
    /// lease, or the commit of an entry that was appended after the read arrived.
    private boolean mayBeDeposed(Leader leader) {
        return !reads.readIndex().canServeByLease(leader)
                && !turnOfLastNoop.equals(state.now.hybrid());
    }

    void serveComplete() {
        if (waiting.isEmpty()) return;
        waiting.removeIf(one -> {
            if (one.index() > state.submitted || !isComplete(one.time())) return false;
            serve(one.read().id(), state.submitted);
            return true;
        });
    }

    void leaderChanged() {
        for (WaitingRead one : waiting) state.redirect(one.read().id());
        waiting.clear();
    }

    void timerFired() {
        waiting.removeIf(one -> reads.refuseIfExpired(one.read()));
    }

    private void serve(RequestId id, long index) {
        reads.serve(id, index, ReplicaEvidence.of(state.node, Optional.empty()));
    }
}

package io.capstan.replication.raft;

import io.capstan.core.Bytes;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.log.HardState;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.TermMessage;

/// The state of a replica whose log is only in memory. Of all records only the hard state reaches
/// the disk, with the [DurableMembers] in it. An entry counts as durable once that is.
final class MemoryState extends LogState {
    MemoryOptions limits;
    DurableMembers members;

    /// The replica may lack entries that it has acknowledged, so its log proves nothing in an
    /// election.
    boolean lostRows;

    /// It has accepted no entry after this time, by any correct clock.
    HybridTime quietSince = HybridTime.ZERO;

    private long lastTicket;

    MemoryState(ReplicaContext context, RecoveredState recovered) {
        super(
                context,
                recovered,
                recovered
                        .hardState()
                        .map(stored -> HardState.read(new WireReader(stored)))
                        .orElse(HardState.NONE));
        limits = MemoryOptions.of(context.policy());
        members =
                recovered
                        .hardState()
                        .map(DurableMembers::decode)
                        .orElse(
                                new DurableMembers(
                                        0, recovered.descriptor(), recovered.descriptor()));
        // Without a hard state it has never voted or acknowledged anything.
        lostRows = recovered.hardState().isPresent();
        log.keepAllInMemory();
    }

    @Override
    public boolean mayLead() {
        return !lostRows && super.mayLead();
    }

    /// No snapshot continues after a restart.
    @Override
    public long persist(HardState next) {
        lastTicket = super.persist(next.withStream(0, HybridTime.ZERO));
        return lastTicket;
    }

    @Override
    protected Bytes encode(HardState next) {
        return members.encodeAfter(next);
    }

    @Override
    public long persistLog(LogRecord change) {
        if (change instanceof LogRecord.Append) noteActivity();
        persistMembers();
        return lastTicket;
    }

    void noteActivity() {
        quietSince = HybridTime.ofMillis(now.wall().latestMillis());
    }

    /// The answer may acknowledge a snapshot, which brings members without an entry.
    @Override
    public void respond(long ticket, ActorAddress to, TermMessage message) {
        persistMembers();
        super.respond(ticket, to, message);
    }

    /// They never go back, also while a refilled log is shorter than the lost one.
    private void persistMembers() {
        ShardDescriptor latest = configurations.descriptor();
        if (!members.isBehind(log.lastTerm(), latest.epoch())) return;
        members = new DurableMembers(log.lastTerm(), latest, configurations.inForceAt(commit));
        persist(hard);
    }

    /// The ticket of entries that are durable although the replica was not told; -1 if there are
    /// none.
    long unreportedTicket() {
        boolean written = log.durable() < log.lastIndex() && !log.hasUnwritten();
        return written && isDurable(lastTicket) ? lastTicket : -1;
    }

    /// Sends to the other voters that the disk knows of.
    void sendToVoters(RaftMessage message) {
        ShardDescriptor shard = members.latest();
        for (Member member : shard.members())
            if (!member.replica().equals(self) && shard.configuration().isVoter(member.replica()))
                out.send(new ActorAddress(member.node(), shard.shard(), member.replica()), message);
    }
}

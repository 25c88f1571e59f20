package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.CommandCodec;
import io.capstan.kernel.actor.CommandResult;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Hands committed batches to the state machine, in order and once they are durable, and compacts
/// the log behind them. After a restart it first replays the entries up to the anchor.
final class Execution {
    /// The most entries that are submitted and not applied yet; the others wait.
    private static final int MAX_AHEAD = 4096;

    /// While more than this waits, the replica takes no further batches.
    private static final long MAX_BACKLOG_BYTES = 16 << 20;

    private final PbftState state;
    private final RequestPool pool;
    private final ArrayDeque<BatchLog.Logged> backlog = new ArrayDeque<>();
    private long backlogBytes;
    private Checkpoint position;
    private long submitted;
    private long applied;
    private long compacted;
    private long replayTicket;

    Execution(PbftState state, RequestPool pool, RecoveredState recovered) {
        this.state = state;
        this.pool = pool;
        position = state.log.anchor();
        submitted = recovered.appliedIndex();
        applied = submitted;
        compacted = recovered.previousIndex();
    }

    long applied() {
        return applied;
    }

    /// The last batch that is submitted, or will be by the replay.
    Checkpoint position() {
        return position;
    }

    /// Whether the state is exactly that after [#position].
    boolean isSettled() {
        return applied == position.index() && submitted == applied;
    }

    /// The log has the entries after this one.
    long compacted() {
        return compacted;
    }

    boolean isBacklogged() {
        return backlogBytes > MAX_BACKLOG_BYTES;
    }

    void committed(BatchLog.Logged batch) {
        backlog.add(batch);
        backlogBytes += batch.batch().weight();
    }

    /// `pausesAfter`: whether the state after a sequence number is still needed.
    void submit(LongPredicate pausesAfter) {
        if (submitted < position.index()) {
            replay();
            return;
        }
        while (!backlog.isEmpty()
                && isReady(backlog.element())
                && !pausesAfter.test(position.sequence())) submit(backlog.remove());
    }

    private boolean isReady(BatchLog.Logged next) {
        return state.isDurable(next.ticket())
                && submitted - applied < MAX_AHEAD
                && next.batch().descriptor().map(this::hasBegun).orElse(true);
    }

    /// The host publishes the members that it has applied, so they wait for their epoch to begin.
    /// That must be durable: a restart takes all that is applied as committed, and would skip it.
    private boolean hasBegun(ShardDescriptor members) {
        return members.epoch() <= state.epoch() && state.isDurable(state.viewTicket);
    }

    private void submit(BatchLog.Logged logged) {
        Batch batch = logged.batch();
        List<Entry> entries = logged.entries();
        for (int i = 0; i < entries.size(); i++) {
            Command command = submit(entries.get(i));
            if (command != null) pool.commandSubmitted(batch.requests().get(i), command.tag().id());
        }
        for (Bytes read : batch.reads()) pool.readSubmitted(read, logged.end().index());
        backlogBytes -= batch.weight();
        position = logged.end();
    }

    /// Returns the command that it has submitted, if any.
    private @Nullable Command submit(Entry entry) {
        if (entry.index() <= submitted) return null;
        submitted = entry.index();
        Position at = new Position.LogIndex(submitted);
        switch (entry.kind()) {
            case NOOP -> state.out.skip(at, entry.term(), entry.stamp());
            case CONFIGURATION ->
                    state.out.applyConfiguration(
                            at, entry.term(), entry.stamp(), BatchEntries.descriptorOf(entry));
            case COMMAND -> {
                Command command = CommandCodec.INSTANCE.decode(entry.body());
                state.out.apply(at, entry.term(), entry.stamp(), command, ReplicaEvidence.NONE);
                return command;
            }
        }
        return null;
    }

    private void replay() {
        if (replayTicket != 0 || submitted - applied >= MAX_AHEAD) return;
        state.mark(PbftMark.LOG_REPLAYED);
        long until = Math.min(position.index(), submitted + MAX_AHEAD) + 1;
        replayTicket =
                state.out.fetch(
                        new FetchRequest.Entries(
                                submitted + 1, until, state.options.maxAppendBytes()));
    }

    /// Returns whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        if (ticket != replayTicket) return false;
        replayTicket = 0;
        if (!(answer instanceof FetchResult.Entries(List<Entry> entries)))
            throw Invariant.violation(
                    "entries after %s cannot be read back: %s", submitted, answer);
        for (Entry entry : entries) submit(entry);
        return true;
    }

    void applied(long index, List<CommandResult> results) {
        applied = Math.max(applied, index);
        results.forEach(pool.recent::commandApplied);
    }

    /// Compacts in steps of a quarter of what is retained, and never beyond the stable checkpoint.
    /// `neededAfter`: the receiver of a snapshot will ask for the entries after this one.
    void compact(long neededAfter) {
        int retained = state.diskLevel.isFull() ? 128 : state.options.retainedEntries();
        long upTo =
                Math.min(Math.min(applied - retained, neededAfter), state.persistedAnchorIndex());
        if (upTo - compacted <= retained / 4) return;
        state.mark(PbftMark.CHECKPOINT_COMPACTED);
        compacted = upTo;
        state.out.persist(new LogRecord.Compact(upTo));
    }

    void restartAt(Checkpoint snapshot) {
        backlog.clear();
        backlogBytes = 0;
        replayTicket = 0;
        position = snapshot;
        submitted = snapshot.index();
        applied = submitted;
        compacted = submitted;
    }

    void checkInvariants() {
        Invariant.check(applied <= submitted, "applied %s, submitted %s", applied, submitted);
        Invariant.check(
                submitted <= state.log.committed().index(),
                "submitted %s, committed %s",
                submitted,
                state.log.committed().index());
    }
}

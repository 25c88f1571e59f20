package io.capstan.replication.paxos;

import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.util.List;

/// The messages between the replicas of a shard. `term` is always the highest ballot that the
/// sender has promised. A *slot* is an index of the log, and an entry's term is the ballot in which
/// it was accepted.
public sealed interface PaxosMessage extends TermMessage {
    /// Asks whether the receiver would promise the next ballot. Changes no state.
    record PreVote(long term, long commit, long lastSlot, long lastBallot)
            implements PaxosMessage {}

    /// `askedBallot`: the ballot of the question. 0 tells a proposer that its ballot is too low.
    record PreVoteResponse(long term, long askedBallot, boolean granted) implements PaxosMessage {}

    /// Phase 1a, for all slots from `fromSlot` on. `transfer`: the leader itself asked for this
    /// ballot, and has given up its lease.
    record Prepare(long term, long fromSlot, boolean transfer) implements PaxosMessage {}

    /// Phase 1b: what the sender has accepted from `fromSlot` on, ascending and possibly with gaps.
    /// `fromSlot` is later than asked if the sender no longer has those chosen slots in memory.
    ///
    /// - `commit`, `commitBallot`: all slots up to this one are chosen, in at most this ballot.
    /// - `established`: see [PaxosState#established].
    /// - `more`: the proposer has to ask for the slots after these.
    record Promise(
            long term,
            long commit,
            long commitBallot,
            long established,
            long fromSlot,
            List<Entry> slots,
            boolean more)
            implements PaxosMessage {
        public Promise {
            slots = List.copyOf(slots);
        }
    }

    /// Phase 2a, for the slots of `append`. `firstSlot` is the first one for which the leader's
    /// phase one found no value.
    record Accept(LogMessage.AppendRequest append, long firstSlot) implements PaxosMessage {
        @Override
        public long term() {
            return append.term();
        }
    }

    /// Phase 2b: the sender durably holds the leader's values for all slots up to `match`, and for
    /// those in `beyond`, which are ascending.
    record Accepted(long term, long match, List<SlotRange> beyond) implements PaxosMessage {
        public Accepted {
            beyond = List.copyOf(beyond);
        }

        LogMessage.AppendResponse inOrder() {
            return new LogMessage.AppendResponse(term, match);
        }
    }
}

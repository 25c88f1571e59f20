package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import java.util.List;

/// The messages between members. `number` identifies a ping of its sender and is returned in the
/// answer. `updates` carries at most [GossipBuffer#MAX_PER_MESSAGE] updates.
public sealed interface SwimMessage {
    List<MemberUpdate> updates();

    /// Asks the receiver for an answer.
    record Ping(long number, List<MemberUpdate> updates) implements SwimMessage {}

    /// Asks the receiver to ping `target`, which does not answer the sender.
    record PingRequest(long number, NodeId target, List<MemberUpdate> updates)
            implements SwimMessage {}

    /// The answer to a ping, either from the target or forwarded by the member that was asked to
    /// ping it.
    record Ack(long number, List<MemberUpdate> updates) implements SwimMessage {}

    /// Reports that the target does not answer the sender either. So the member that asked knows
    /// that at least its own messages arrive.
    record Nack(long number, List<MemberUpdate> updates) implements SwimMessage {}
}

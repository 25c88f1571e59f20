package io.capstan.membership.liveness;

import io.capstan.kernel.actor.Message;
import io.capstan.membership.swim.SwimMessage;

/// The messages between the liveness actors of two nodes.
///
/// `catalogVersion`: the log index up to which the sender knows the catalog.
public sealed interface LivenessMessage extends Message {
    long catalogVersion();

    /// A heartbeat. Sent to every linked peer once per interval; never answered.
    ///
    /// - `incarnation`: rises with every start of the sender.
    /// - `sequence`: rises with every heartbeat of an incarnation, so that late heartbeats are
    ///   recognised.
    /// - `silenceMillis`: how long the sender has received nothing from the receiver. This is how
    ///   the receiver learns that a link works in one direction only.
    /// - `linked`: whether the sender monitors the receiver by its heartbeats and so needs them.
    record Heartbeat(
            long incarnation,
            long sequence,
            long catalogVersion,
            long silenceMillis,
            boolean linked)
            implements LivenessMessage {}

    /// Carries a SWIM message: a probe, an answer to one, or a request for one.
    record SwimProbe(long catalogVersion, SwimMessage message) implements LivenessMessage {}
}

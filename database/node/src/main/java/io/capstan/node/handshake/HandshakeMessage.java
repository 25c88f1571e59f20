package io.capstan.node.handshake;

import java.util.List;

/// A question goes to an address, whoever listens there, and its answer returns over the same
/// connection. Both can be lost, repeated or late.
sealed interface HandshakeMessage {
    ProcessIntroduction sender();

    /// `askedNanos`: the sender's monotonic time, which the answer repeats.
    record Question(ProcessIntroduction sender, long askedNanos) implements HandshakeMessage {}

    /// `peers`: the processes that the sender accepts, so that the asker learns their addresses.
    record Answer(
            ProcessIntroduction sender,
            long askerProcessId,
            long askedNanos,
            HandshakeVerdict verdict,
            List<KnownProcess> peers)
            implements HandshakeMessage {
        public Answer {
            peers = List.copyOf(peers);
        }
    }
}

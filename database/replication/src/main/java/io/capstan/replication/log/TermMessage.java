package io.capstan.replication.log;

import io.capstan.kernel.actor.Message;

/// A message between the replicas of a log: a [LogMessage], or one of the protocol's own sealed
/// type.
public interface TermMessage extends Message {
    /// The sender's term.
    long term();
}

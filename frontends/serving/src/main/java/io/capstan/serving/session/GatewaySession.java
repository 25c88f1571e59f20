package io.capstan.serving.session;

/// One client's conversation in some protocol. It has no thread: it runs on the node's event loop,
/// and gives what may wait or take long to [ClientConnection#runInPool]. It may have any number of
/// requests in flight.
public interface GatewaySession {
    /// Does what can be done without waiting. The listener calls it on the loop whenever something
    /// may have changed: input has arrived or ended, output has left, the deadline has passed, work
    /// in the pool is done, or somebody has cancelled or woken the connection. The calls end once
    /// the session has called [ClientConnection#close], which it must do however the input ends.
    void advance();
}

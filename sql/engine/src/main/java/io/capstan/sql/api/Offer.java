package io.capstan.sql.api;

/// How the engine answers when a protocol offers it a step on the node's event loop.
///
/// An offer only prepares the step. The ordinary call always follows, so a protocol has the same
/// code on both paths.
public enum Offer {
    /// The ordinary call now returns or throws without waiting, so it can be made on the loop.
    COMPLETED,
    /// An answer of the cluster has arrived. The protocol makes the same offer again.
    AGAIN,
    /// Nothing has happened that a client could notice. The ordinary call may wait. After an
    /// [#AGAIN], the protocol must make that call.
    DECLINED
}

package io.capstan.kernel.trace;

/// A stage that a traced request reaches. The host records each stage when the request reaches it;
/// the time between two stages is a span, either waiting or work.
///
/// The first and the last two stages belong to the node that the client contacted, [#TAKEN] and
/// [#ANSWERED] to the replica that received the request, and the others to every replica that holds
/// the request's log entry.
public enum TraceStage {
    /// This node's router has received a client's request.
    ROUTED,
    /// The router has sent the request to a replica; the detail names the node.
    ASKED,
    /// A replica on this node has received the request.
    TAKEN,
    /// The leader has announced that an entry of this request is on its way to the replica on this
    /// node.
    ANNOUNCED,
    /// The entry is in this node's log, and the log's sync begins.
    APPENDED,
    /// The host has learned that the entry is durable here.
    DURABLE,
    /// The replica on this node knows that the entry is committed and has passed it on to be
    /// applied.
    COMMITTED,
    /// The entry has been applied on this node.
    APPLIED,
    /// The replica on this node sends the outcome to the router that asked.
    ANSWERED,
    /// The router has received an outcome.
    HEARD,
    /// The router sends the outcome to the client.
    REPLIED
}

/// Keeps frames flowing between nodes that both run: replaces connections that make no progress,
/// and relays frames around links that stay broken. Start with [io.capstan.node.link.Links].
///
/// A link is the way from this node to one peer. It has one connection for each priority class. In
/// every round, each end reports the newest frame that has arrived on each of the other's
/// connections.
///
/// | rounds in which a connection has unconfirmed frames and no progress | the sender |
/// | --- | --- |
/// | 2 | sends probes, since its last frame may just have been lost, and asks its other peers for a route |
/// | 5 | takes the connection for stalled, and sends through the peer with the shortest route |
/// | every 13 | replaces the connection |
///
/// Invariants
/// 1. A relayed frame arrives unchanged and meets the same checks as a direct one. So relaying adds
///    only what the network may do anyway: it delays, reorders and loses frames.
/// 2. Only frames that arrive on a connection itself count as its progress.
///
/// `database/design/links.md` has an example, the reasons and the limits.
@NullMarked
package io.capstan.node.link;

import org.jspecify.annotations.NullMarked;

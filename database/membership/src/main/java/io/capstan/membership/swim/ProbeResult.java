package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import java.util.List;

/// The result of a probe.
///
/// - `relays`: the members that were asked to ping the target because it had not answered in time.
/// - `answeredBy`: the node whose answer arrived first: the target or one of `relays`;
///   [NodeId#NONE] if none did.
/// - `nacks`: how many of `relays` reported that the target does not answer them; the others did
///   not respond.
public record ProbeResult(List<NodeId> relays, NodeId answeredBy, int nacks) {}

/// Decides which process speaks for a node, and at which address; start with
/// [io.capstan.node.handshake.Handshakes].
///
/// Every node remembers the process that it accepts for each peer, and how far that process has
/// written its log. A starting process shows the starts that its data folder has seen. A peer
/// answers with the first verdict that applies:
///
/// | the peer knows that | verdict | the process then |
/// | --- | --- | --- |
/// | the node was removed | removed | ends |
/// | it has accepted this process | accepted | takes part |
/// | the accepted process answered after this one had appeared | duplicate | ends, or waits until the other one ends |
/// | it heard the accepted process a moment ago | undecided | asks again |
/// | the accepted process wrote something that this folder lacks | outdated | gives up its replicas and asks again |
/// | none of these | no objection; accepted, if the process claims the node | claims the node |
///
/// Invariants
/// 1. A node accepts the frames of one process per peer at a time.
/// 2. A process sends its id only after its folder durably holds it.
/// 3. Of two processes that learn of each other, exactly one ends.
///
/// `docs/internals/decisions/0019-handshakes.md` has the reasons and the limits.
@NullMarked
package io.capstan.node.handshake;

import org.jspecify.annotations.NullMarked;

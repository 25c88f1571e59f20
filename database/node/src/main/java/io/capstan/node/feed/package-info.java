/// Answers the long polls of change feeds at this node's replicas. `database/design/feeds.md` has
/// the protocol.
@NullMarked
package io.capstan.node.feed;

import org.jspecify.annotations.NullMarked;

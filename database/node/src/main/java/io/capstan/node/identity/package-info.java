/// A node's identity (id, cluster, incarnation), and how a node without a cluster creates or joins
/// one. All of it is durable before the node takes part.
@NullMarked
package io.capstan.node.identity;

import org.jspecify.annotations.NullMarked;

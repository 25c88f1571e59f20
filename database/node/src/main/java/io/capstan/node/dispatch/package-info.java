/// Delivers messages, requests and events to the replicas and to the node's own actors, and returns
/// outcomes to those who asked.
@NullMarked
package io.capstan.node.dispatch;

import org.jspecify.annotations.NullMarked;

/// Runs single actors: each has a queue of inputs, an outbox for its effects, and named timers. The
/// host decides when an actor runs and carries out its effects.
@NullMarked
package io.capstan.node.actor;

import org.jspecify.annotations.NullMarked;

/// Checks histories of a queue: what is delivered, how often, and in which order.
@NullMarked
package io.capstan.checker.queue;

import org.jspecify.annotations.NullMarked;

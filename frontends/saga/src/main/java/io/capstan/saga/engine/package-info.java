/// Runs the sagas of one node, and takes over those of nodes that have died. It starts no threads,
/// and waits and tells time only through its client. It never waits while it holds a monitor.
@NullMarked
package io.capstan.saga.engine;

import org.jspecify.annotations.NullMarked;

/// Overload in the simulator: nodes that need time for each request, clients that send more than
/// that allows, and a retry storm.
@NullMarked
package io.capstan.sim.overload;

import org.jspecify.annotations.NullMarked;

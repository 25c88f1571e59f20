/// Replicas that lie.
///
/// A liar runs the real code, and the simulator rewrites the frames that leave its node, with the
/// node's own keys and no others. It lies only about tables that claim to tolerate that; the system
/// group stays honest. Start with [Liars].
@NullMarked
package io.capstan.sim.byzantine;

import org.jspecify.annotations.NullMarked;

/// Runs the commands of a scenario on a simulated cluster. `io.capstan.recording.scenario` has the
/// text format.
@NullMarked
package io.capstan.sim.scenario;

import org.jspecify.annotations.NullMarked;

/// The events of a run, as a hash that two runs can compare and as readable lines.
@NullMarked
package io.capstan.sim.trace;

import org.jspecify.annotations.NullMarked;

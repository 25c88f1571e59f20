/// Clocks that drift, jump and are off, but only as a plan says.
@NullMarked
package io.capstan.sim.clock;

import org.jspecify.annotations.NullMarked;

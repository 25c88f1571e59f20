/// The clients of the simulated world, and the operations that they observed.
@NullMarked
package io.capstan.sim.workload;

import org.jspecify.annotations.NullMarked;

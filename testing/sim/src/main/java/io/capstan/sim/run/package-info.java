/// Runs simulations: many seeds in parallel, one seed twice, a failing seed with ever smaller
/// plans; and reports the results. This is the only part of the simulator that uses threads and
/// real time.
@NullMarked
package io.capstan.sim.run;

import org.jspecify.annotations.NullMarked;

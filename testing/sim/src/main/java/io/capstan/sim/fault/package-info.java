/// Faults as data: their kinds, schedules that can be written down, and counts of those that took
/// effect.
@NullMarked
package io.capstan.sim.fault;

import org.jspecify.annotations.NullMarked;

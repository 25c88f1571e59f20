/// The workload of shard programs: lists that programs, deadlines and transactions append to.
@NullMarked
package io.capstan.sim.program;

import org.jspecify.annotations.NullMarked;

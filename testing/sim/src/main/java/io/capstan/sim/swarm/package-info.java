/// What a seed generates: the cluster, its settings, the network's behaviour, the workload and the
/// faults.
///
/// Swarm testing: every run leaves most features out, so that no two features always hide each
/// other's bugs. Groce et al., "Swarm Testing" (2012).
@NullMarked
package io.capstan.sim.swarm;

import org.jspecify.annotations.NullMarked;

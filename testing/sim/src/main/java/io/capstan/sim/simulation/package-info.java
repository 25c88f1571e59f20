/// One run of one seed: the cluster is bootstrapped and works while faults occur; then all faults
/// end, and it must serve requests and become quiescent.
@NullMarked
package io.capstan.sim.simulation;

import org.jspecify.annotations.NullMarked;

/// The workloads `copy`, in which tables change their protocols by online copies, and
/// `leaderless-feed`, on which such copies rest.
@NullMarked
package io.capstan.sim.copy;

import org.jspecify.annotations.NullMarked;

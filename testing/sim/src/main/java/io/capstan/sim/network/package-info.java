/// The simulated network: frames are lost, duplicated, delayed, reordered or corrupted, and
/// partitions have any shape.
@NullMarked
package io.capstan.sim.network;

import org.jspecify.annotations.NullMarked;

/// The workload `feeds`: writers, readers that crash and resume from their cursors, and the laws
/// that what they get must keep.
@NullMarked
package io.capstan.sim.feed;

import org.jspecify.annotations.NullMarked;

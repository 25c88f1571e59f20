/// The faults of the fault lab. Each node applies its own and ends them by its own timer, so a
/// cluster heals even if the node that asked for them is gone.
@NullMarked
package io.capstan.console.fault;

import org.jspecify.annotations.NullMarked;

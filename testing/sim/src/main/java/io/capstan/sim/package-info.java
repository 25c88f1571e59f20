/// The deterministic simulator.
@NullMarked
package io.capstan.sim;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.capstan.sim.detection;

import org.jspecify.annotations.NullMarked;

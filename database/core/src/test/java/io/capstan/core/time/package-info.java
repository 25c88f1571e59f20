/// Tests of clocks and timestamps.
@NullMarked
package io.capstan.core.time;

import org.jspecify.annotations.NullMarked;

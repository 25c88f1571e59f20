/// A node's clocks, and the time of one of its turns.
@NullMarked
package io.capstan.kernel.time;

import org.jspecify.annotations.NullMarked;

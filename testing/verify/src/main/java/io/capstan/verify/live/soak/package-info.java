/// A mixed load that can run for hours: its clients check their own writes in constant memory, and
/// its live data does not grow.
@NullMarked
package io.capstan.verify.live.soak;

import org.jspecify.annotations.NullMarked;

/// The simulated disk and key-value store. A crash loses a random part of what was not synced or
/// flushed. They can also be slow, stalled, full, corrupt or broken.
@NullMarked
package io.capstan.sim.disk;

import org.jspecify.annotations.NullMarked;

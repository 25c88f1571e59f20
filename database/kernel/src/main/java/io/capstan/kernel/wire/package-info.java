/// The encodings of log entries and snapshots.
@NullMarked
package io.capstan.kernel.wire;

import org.jspecify.annotations.NullMarked;

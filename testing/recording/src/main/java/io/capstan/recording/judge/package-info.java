/// Checks recorded operations against the guarantees of their table.
@NullMarked
package io.capstan.recording.judge;

import org.jspecify.annotations.NullMarked;

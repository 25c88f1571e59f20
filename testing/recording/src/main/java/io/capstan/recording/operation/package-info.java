/// Records the operations of clients and their outcomes, and converts them to histories.
@NullMarked
package io.capstan.recording.operation;

import org.jspecify.annotations.NullMarked;

/// Checks histories while they are being recorded, so that a simulation can stop at the operation
/// that shows a violation.
@NullMarked
package io.capstan.checker.streaming;

import org.jspecify.annotations.NullMarked;

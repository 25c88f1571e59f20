/// Checks convergence: do all replicas end in the same state, and with a written value?
///
/// The check uses the final reads: those marked `:final? true` or, if none is marked, the last read
/// by each process of each key that began after all writes of the key had begun and, if their end
/// is known, ended. All final reads of a key must return the same value, and it must have been
/// written. After an acknowledged write the initial value must be gone. If there are versions, no
/// acknowledged write may be newer than the final value. Without versions and clocks any
/// acknowledged value may remain, because the last writer wins by an order that the history does
/// not show. With a clock error ([ConvergenceChecker#check]), a value must not remain if its write
/// ended before another write began, by more than that error.
///
/// A write of unknown outcome may take effect between two unmarked final reads. If the reads differ
/// only by the value of such a write, the verdict is unknown. A marked read states that no
/// operation is open any more.
@NullMarked
package io.capstan.checker.convergence;

import org.jspecify.annotations.NullMarked;

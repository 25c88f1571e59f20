/// Checks grow-only sets: processes add elements and read the whole set.
///
/// [FinalSetChecker] checks the last read: it must contain every acknowledged element, and only
/// elements that some process tried to add. [FullSetChecker] checks all reads, element by element:
/// an element is known once its addition was acknowledged or a read that found it has ended; after
/// that the latest reads must contain it. The figures have the meaning that Jepsen's checkers `set`
/// and `set-full` give them. As there, a failed addition counts as an attempt, so finding its
/// element is no violation.
@NullMarked
package io.capstan.checker.set;

import org.jspecify.annotations.NullMarked;

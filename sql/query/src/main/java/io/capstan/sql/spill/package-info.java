/// Collections of rows that move to a statement's temporary file once they are too large for its
/// memory. Each takes a share of a `MemoryBudget`, and ends when that is released.
@NullMarked
package io.capstan.sql.spill;

import org.jspecify.annotations.NullMarked;

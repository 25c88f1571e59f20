/// The operators of a plan. Each pulls rows from its inputs one at a time, so a portal can stop
/// after any row, and LIMIT saves reads and locks.
///
/// Invariants
/// 1. Operators are immutable. State lives in cursors and in slots of the execution.
/// 2. When a cursor is advanced, its slots hold what it last wrote. An operator that overwrites the
///    slots of an unfinished input restores them first.
/// 3. Rows that are held count against the memory budget.
@NullMarked
package io.capstan.sql.execution;

import org.jspecify.annotations.NullMarked;

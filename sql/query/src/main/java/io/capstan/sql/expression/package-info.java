/// Typed expressions, and the state of the running statement that they read.
///
/// Every column of every table in a statement has a **slot**: a fixed position in one array of the
/// [io.capstan.sql.expression.Execution]. Operators write the current row into slots, and
/// expressions read them. An expression therefore means the same wherever the planner moves it, and
/// a correlated subquery reads the outer row like any other.
@NullMarked
package io.capstan.sql.expression;

import org.jspecify.annotations.NullMarked;

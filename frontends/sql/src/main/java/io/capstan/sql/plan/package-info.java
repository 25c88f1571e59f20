/// Chooses the operators for a bound query: indexes, join order and join methods.
///
/// A plan does not depend on the values of parameters, so a prepared statement is planned once.
/// Start at [io.capstan.sql.plan.Planner].
@NullMarked
package io.capstan.sql.plan;

import org.jspecify.annotations.NullMarked;

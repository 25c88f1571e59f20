/// Chooses the operators for a bound query: indexes, join order and join methods.
///
/// It compares plans by [costs][Costs] that follow from the statistics of tables. A plan does not
/// depend on the values of parameters, so a prepared statement keeps it until those change. Start
/// at [io.capstan.sql.plan.Planner].
@NullMarked
package io.capstan.sql.plan;

import org.jspecify.annotations.NullMarked;

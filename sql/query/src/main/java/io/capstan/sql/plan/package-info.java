/// Chooses the operators for a bound query: indexes, join order and join methods.
///
/// It compares plans by [costs][Costs] that follow from the statistics of tables. A plan holds no
/// values of parameters, only [Assumptions] about them, so a prepared statement can keep it. Start
/// at [io.capstan.sql.plan.Planner].
@NullMarked
package io.capstan.sql.plan;

import org.jspecify.annotations.NullMarked;

/// Resolves the names and types of a statement, with PostgreSQL's rules, errors and column names,
/// and hands its queries to the planner. Start at [io.capstan.sql.binder.StatementBinder].
@NullMarked
package io.capstan.sql.binder;

import org.jspecify.annotations.NullMarked;

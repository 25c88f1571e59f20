package io.capstan.sql.binder;

/// The join of MERGE. A row consists of the target's columns, which are null if no row matches,
/// followed by those of the source. No row is locked yet.
///
/// @param rows its scope is that of WHEN MATCHED
/// @param sourceScope that of WHEN NOT MATCHED
/// @param on the condition, to check it again for a row that has changed
public record MergeJoinPlan(TargetPlan rows, RowScope sourceScope, RowExpression on) {}

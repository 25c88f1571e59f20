package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionKind;

/// Where an expression stands. That decides what it may contain, and how errors name the place.
public enum Clause {
    SELECT_LIST("SELECT"),
    WHERE("WHERE"),
    JOIN("JOIN conditions"),
    FROM_FUNCTION("functions in FROM"),
    GROUP_BY("GROUP BY"),
    HAVING("HAVING"),
    FILTER("FILTER"),
    WINDOW("window definitions"),
    FRAME("window frames"),
    ORDER_BY("ORDER BY"),
    DISTINCT_ON("DISTINCT ON"),
    LIMIT("LIMIT"),
    OFFSET("OFFSET"),
    VALUES("VALUES"),
    SINGLE_ROW_VALUES("VALUES"),
    UPDATE("UPDATE"),
    RETURNING("RETURNING"),
    MERGE_WHEN("MERGE WHEN conditions"),
    POLICY("policy expressions"),
    COLUMN_DEFAULT("DEFAULT expressions"),
    CHECK("check constraints"),
    TRIGGER_WHEN("trigger WHEN conditions"),
    INDEX_EXPRESSION("index expressions"),
    INDEX_PREDICATE("index predicates"),
    STATISTICS_EXPRESSION("statistics expressions"),
    ROW_FILTER("WHERE"),
    COPY_WHERE("COPY FROM WHERE conditions"),
    GENERATED_COLUMN("column generation expressions"),
    PARTITION_KEY("partition key expressions"),
    PARTITION_BOUND("partition bound"),
    TRANSFORM("transform expressions"),
    CALL_ARGUMENT("CALL arguments"),
    EXECUTE_PARAMETER("EXECUTE parameters");

    private final String label;

    Clause(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    String singularLabel() {
        return label.replaceFirst("s$", "");
    }

    /// The name in "argument of ... must be type boolean".
    String keyword() {
        if (this == JOIN) {
            return "JOIN/ON";
        }
        if (this == ROW_FILTER) return "PUBLICATION WHERE";
        if (this == MERGE_WHEN || this == TRIGGER_WHEN) return "WHEN";
        return this == INDEX_PREDICATE || this == COPY_WHERE ? "WHERE" : name();
    }

    boolean allows(FunctionKind kind) {
        boolean output = this == SELECT_LIST || this == ORDER_BY || this == DISTINCT_ON;
        return switch (kind) {
            case SCALAR -> true;
            case AGGREGATE -> output || this == HAVING || this == WINDOW;
            case WINDOW -> output;
            case SET_RETURNING ->
                    output
                            || this == GROUP_BY
                            || this == FROM_FUNCTION
                            || this == SINGLE_ROW_VALUES;
        };
    }

    /// The clauses from [#COLUMN_DEFAULT] on are not part of a query.
    boolean allowsSubqueries() {
        return compareTo(COLUMN_DEFAULT) < 0;
    }

    SqlException refusal(FunctionKind kind) {
        String rest = " functions are not allowed in " + label;
        return switch (kind) {
            case AGGREGATE -> new SqlException(SqlState.GROUPING_ERROR, "aggregate" + rest);
            case WINDOW -> new SqlException(SqlState.WINDOWING_ERROR, "window" + rest);
            case SET_RETURNING ->
                    new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "set-returning" + rest);
            case SCALAR ->
                    throw new IllegalArgumentException("scalar functions are allowed everywhere");
        };
    }
}

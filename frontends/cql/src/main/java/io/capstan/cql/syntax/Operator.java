package io.capstan.cql.syntax;

/// How a [Relation] compares.
public enum Operator {
    EQ("="),
    LT("<"),
    LTE("<="),
    GT(">"),
    GTE(">="),
    NEQ("!="),
    IN("IN"),
    CONTAINS("CONTAINS"),
    CONTAINS_KEY("CONTAINS KEY"),
    LIKE("LIKE"),
    IS_NOT("IS NOT");

    private final String text;

    Operator(String text) {
        this.text = text;
    }

    public boolean isLowerBound() {
        return this == GT || this == GTE;
    }

    public boolean isSlice() {
        return isLowerBound() || this == LT || this == LTE;
    }

    public boolean isContains() {
        return this == CONTAINS || this == CONTAINS_KEY;
    }

    public boolean isInclusive() {
        return this == GTE || this == LTE;
    }

    /// Whether the operator holds between two values that compare like this.
    public boolean accepts(int comparison) {
        if (this == NEQ) return comparison != 0;
        if (!isSlice()) return comparison == 0;
        return comparison == 0 ? isInclusive() : comparison > 0 == isLowerBound();
    }

    @Override
    public String toString() {
        return text;
    }
}

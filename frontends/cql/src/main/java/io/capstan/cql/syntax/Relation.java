package io.capstan.cql.syntax;

/// One comparison of a `WHERE` or `IF` clause. After `IN` stands a marker, or a tuple of the
/// choices.
public record Relation(Expression left, Operator operator, Expression right) {
    @Override
    public String toString() {
        if (!(left instanceof Expression.Call token)) return left + " " + operator + " " + right;
        return "token"
                + new Expression.TupleLiteral(token.arguments())
                + " "
                + operator
                + " "
                + right;
    }
}

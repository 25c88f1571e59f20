package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.function.Supplier;

/// Enforces [Parser#MAX_DEPTH] on the parser's recursion and on the tree that it builds.
///
/// The two differ: a loop reads `a + b + c`, yet every operator moves all that came before it one
/// level down. So this class follows the deepest leaf of the subtree being read.
final class NestingLimit {
    /// Binding and running a query takes more stack than an operator does.
    static final int QUERY_LEVELS = 3;

    /// So does reading a call, CASE or another construct that begins with a keyword.
    static final int CALL_LEVELS = 2;

    private int depth;
    private int deepestLeaf;

    /// Reads a subtree that lies `levels` below the current one.
    <T> T below(int levels, Supplier<T> subtree) {
        int deepestSibling = deepestLeaf;
        depth += levels;
        deepestLeaf = depth;
        try {
            check();
            return subtree.get();
        } finally {
            depth -= levels;
            deepestLeaf = Math.max(deepestLeaf, deepestSibling);
        }
    }

    /// Records that the current subtree gets a new root.
    void addParent() {
        deepestLeaf++;
        check();
    }

    private void check() {
        if (deepestLeaf > Parser.MAX_DEPTH) {
            throw new SqlException(
                            SqlState.STATEMENT_TOO_COMPLEX,
                            "statement is nested more than " + Parser.MAX_DEPTH + " levels deep")
                    .withHint(
                            "Each operator, join or UNION of a chain is one level. Split the"
                                    + " statement.");
        }
    }
}

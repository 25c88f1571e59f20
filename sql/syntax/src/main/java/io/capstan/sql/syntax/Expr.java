package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression as written. Parentheses leave no node.
///
/// Special syntax becomes the operator or function that PostgreSQL uses for it:
///
/// - LIKE and ILIKE are `~~` and `~~*`, with NOT `!~~` and `!~~*`; ESCAPE calls `like_escape`.
/// - `a SIMILAR TO b` is `a ~ similar_to_escape(b)`; `a AT TIME ZONE z` is `timezone(z, a)`.
/// - `extract('year', x)`, `position(text, part)`, `substring`, `overlay`, `overlaps`, `btrim`,
///   `ltrim` and `rtrim` are calls in `pg_catalog`.
/// - `!=` is `<>`, `date '...'` is a cast, and a minus before a number belongs to the number.
/// - `a IN (query)` is `a = ANY (query)`; NOT IN puts a [Not] around it.
public sealed interface Expr {
    /// The position of the operator or keyword. [Exprs#start] gives the leftmost position.
    int position();

    /// `NULL`.
    record NullLiteral(int position) implements Expr {}

    /// `TRUE` or `FALSE`.
    record BooleanLiteral(boolean value, int position) implements Expr {}

    /// A whole number that fits in 64 bits.
    record IntegerLiteral(long value, int position) implements Expr {}

    /// Any other number.
    record DecimalLiteral(String text, int position) implements Expr {}

    /// A string, whose type the context decides.
    record StringLiteral(String value, int position) implements Expr {}

    /// `$1` has the number 1.
    record Parameter(int number, int position) implements Expr {}

    /// `DEFAULT`, which is valid only as a value of INSERT or UPDATE.
    record Default(int position) implements Expr {}

    /// `[[schema.]table.]column`, or a table's whole row.
    record ColumnRef(List<String> qualifier, String name, int position) implements Expr {}

    /// `*` or `table.*`.
    record Star(List<String> qualifier, int position) implements Expr {}

    /// `(row).field`; the field is null in `(row).*`.
    record FieldAccess(Expr row, @Nullable String field, int position) implements Expr {}

    /// `container[index]`. `afterParenthesis` tells `(a[1])[2]` from `a[1][2]`, which has two
    /// dimensions.
    record Subscript(Expr container, Expr index, boolean afterParenthesis, int position)
            implements Expr {}

    /// `array[lower:upper]`.
    record Slice(
            Expr array,
            @Nullable Expr lower,
            @Nullable Expr upper,
            boolean afterParenthesis,
            int position)
            implements Expr {}

    /// A prefix operator.
    record Unary(String operator, Expr operand, int position) implements Expr {}

    /// An infix operator.
    record Binary(String operator, Expr left, Expr right, int position) implements Expr {}

    /// A chain of AND, as one flat list.
    record And(List<Expr> operands, int position) implements Expr {}

    /// A chain of OR, as one flat list.
    record Or(List<Expr> operands, int position) implements Expr {}

    /// `NOT operand`.
    record Not(Expr operand, int position) implements Expr {}

    /// `operand IS [NOT] NULL`, TRUE, FALSE or UNKNOWN.
    record Is(Expr operand, IsKind kind, boolean negated, int position) implements Expr {}

    /// `left IS [NOT] DISTINCT FROM right`.
    record IsDistinct(Expr left, Expr right, boolean negated, int position) implements Expr {}

    /// `operand [NOT] BETWEEN [SYMMETRIC] low AND high`.
    record Between(
            Expr operand, Expr low, Expr high, boolean negated, boolean symmetric, int position)
            implements Expr {}

    /// `operand [NOT] IN (items)`.
    record InList(Expr operand, List<Expr> items, boolean negated, int position) implements Expr {}

    /// `left operator ANY (array)`, or ALL.
    record ArrayComparison(String operator, Expr left, boolean all, Expr array, int position)
            implements Expr {}

    /// `left operator ANY (query)`, or ALL.
    record SubqueryComparison(String operator, Expr left, boolean all, Query query, int position)
            implements Expr {}

    /// `(query)`.
    record ScalarSubquery(Query query, int position) implements Expr {}

    /// `EXISTS (query)`.
    record Exists(Query query, int position) implements Expr {}

    /// `ARRAY(query)`.
    record ArraySubquery(Query query, int position) implements Expr {}

    /// `ARRAY[elements]`.
    record ArrayConstructor(List<Expr> elements, int position) implements Expr {}

    /// `ROW(fields)` or `(a, b)`. Only the rows that SEARCH and CYCLE add have `names`.
    record Row(List<Expr> fields, List<String> names, int position) implements Expr {
        public Row(List<Expr> fields, int position) {
            this(fields, List.of(), position);
        }
    }

    /// `operand::type` or `CAST(operand AS type)`.
    record Cast(Expr operand, TypeName type, int position) implements Expr {}

    /// `operand COLLATE collation`.
    record Collate(Expr operand, QualifiedName collation, int position) implements Expr {}

    /// `CASE [operand] WHEN ... [ELSE otherwise] END`.
    record Case(@Nullable Expr operand, List<When> branches, @Nullable Expr otherwise, int position)
            implements Expr {}

    /// COALESCE, NULLIF, GREATEST or LEAST.
    record Conditional(ConditionalKind kind, List<Expr> arguments, int position) implements Expr {}

    /// A keyword that stands for a value of the session, such as `CURRENT_TIMESTAMP(3)`.
    record SessionValue(SessionValueKind kind, @Nullable Integer precision, int position)
            implements Expr {}

    /// A call of a scalar, aggregate, window or set-returning function.
    ///
    /// @param star whether the call is written as in `count(*)`
    record FunctionCall(
            QualifiedName name,
            List<Expr> arguments,
            boolean star,
            boolean distinct,
            List<SortKey> orderBy,
            @Nullable Expr filter,
            @Nullable Window over,
            boolean withinGroup)
            implements Expr {
        public FunctionCall(
                QualifiedName name,
                List<Expr> arguments,
                boolean star,
                boolean distinct,
                List<SortKey> orderBy,
                @Nullable Expr filter,
                @Nullable Window over) {
            this(name, arguments, star, distinct, orderBy, filter, over, false);
        }

        public static FunctionCall of(QualifiedName name, List<Expr> arguments) {
            return new FunctionCall(name, arguments, false, false, List.of(), null, null);
        }

        @Override
        public int position() {
            return name.position();
        }
    }

    /// `name => value`, as an argument of a call.
    record NamedArgument(String name, Expr value, int position) implements Expr {
        /// Whether it stands for the keyword VARIADIC before the value, and has no name.
        public boolean isVariadicMark() {
            return name.isEmpty();
        }
    }

    /// An item of GROUP BY that stands for several groupings. A [Row] among its elements is one
    /// unit, and a row without fields is the empty grouping.
    record GroupingSet(GroupingKind kind, List<Expr> elements, int position) implements Expr {}

    /// `GROUPING(keys)`.
    record Grouping(List<Expr> keys, int position) implements Expr {}

    /// The keyword of a [GroupingSet]. DISTINCT encloses the whole clause.
    enum GroupingKind {
        ROLLUP,
        CUBE,
        SETS,
        DISTINCT
    }

    /// One branch of CASE.
    record When(Expr condition, Expr result, int position) {}

    /// What IS tests for.
    enum IsKind {
        NULL,
        TRUE,
        FALSE,
        UNKNOWN
    }

    /// The keyword of a [Conditional].
    enum ConditionalKind {
        COALESCE,
        NULLIF,
        GREATEST,
        LEAST
    }

    /// The keyword of a [SessionValue].
    enum SessionValueKind {
        CURRENT_DATE,
        CURRENT_TIME,
        CURRENT_TIMESTAMP,
        LOCALTIME,
        LOCALTIMESTAMP,
        CURRENT_USER,
        CURRENT_ROLE,
        SESSION_USER,
        USER,
        CURRENT_CATALOG,
        CURRENT_SCHEMA
    }
}

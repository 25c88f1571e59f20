package io.capstan.cql.statement;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.term.Aggregate;
import io.capstan.cql.term.JsonValues;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Slot;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The columns of a `SELECT`'s result, and how a row or a group of rows becomes their values.
final class Selection {
    /// A larger row of a result is refused.
    private static final int MAX_ROW_BYTES = 16 << 20;

    private final List<Slot> slots = new ArrayList<>();
    private final List<Term> terms = new ArrayList<>();
    private final List<TermCompiler.Aggregation> aggregations;
    private final List<Column> columnsRead;
    private final boolean json;
    private final Response.Heading heading;

    Selection(Statement.Select select, TermCompiler compiler) {
        Table table = compiler.table();
        if (select.selectors().isEmpty()) {
            for (Column column : table.columns()) terms.add(compiler.column(column));
            for (Column column : table.columns()) slots.add(new Slot(column.name(), column.type()));
        }
        for (Statement.Selected selected : select.selectors()) {
            terms.add(compiler.select(selected.value()));
            slots.add(
                    new Slot(
                            selected.alias() == null
                                    ? name(selected.value(), table)
                                    : selected.alias(),
                            terms.getLast().type()));
        }
        aggregations = List.copyOf(compiler.aggregations());
        columnsRead = List.copyOf(compiler.columnsRead());
        json = select.json();
        heading =
                new Response.Heading(
                        table.keyspace(),
                        table.name(),
                        json ? List.of(new Slot("[json]", Scalar.TEXT)) : slots);
    }

    /// A cast that changes nothing, and parentheses, leave no trace in the name.
    private static String name(Expression selector, Table table) {
        if (selector instanceof Expression.TupleLiteral(List<Expression> one) && one.size() == 1)
            return name(one.getFirst(), table);
        if (selector instanceof Expression.Cast(Expression.ColumnName(String column), Scalar type)
                && table.require(column).type() == type) return column;
        return selector.toString();
    }

    Response.Heading heading() {
        return heading;
    }

    List<Column> columnsRead() {
        return columnsRead;
    }

    boolean aggregates() {
        return !aggregations.isEmpty();
    }

    List<Aggregate> startGroup() {
        return aggregations.stream().map(each -> each.start().get()).toList();
    }

    /// Adds the scope's row to the group. Returns the bytes that its aggregates may have kept of
    /// it.
    long accumulate(List<Aggregate> group, Scope scope) {
        long bytes = 0;
        for (int i = 0; i < group.size(); i++) {
            Bytes value = aggregations.get(i).argument().evaluate(scope);
            if (value != null) bytes += value.length();
            checkRowSize(bytes);
            group.get(i).add(value);
        }
        return bytes;
    }

    private static void checkRowSize(long bytes) {
        if (bytes > MAX_ROW_BYTES)
            throw CqlException.invalid(
                    "A row of the result is larger than {} MiB; select fewer values",
                    MAX_ROW_BYTES >> 20);
    }

    void write(Scope scope, BodyWriter out) {
        if (!json) {
            long before = out.length();
            for (Term term : terms) checkRowSize(out.value(term.evaluate(scope)).length() - before);
            return;
        }
        var text = new BodyWriter();
        for (int i = 0; i < terms.size(); i++) {
            String name = slots.get(i).name();
            String key = name.equals(name.toLowerCase(Locale.ROOT)) ? name : '"' + name + '"';
            text.raw(
                    Bytes.utf8(
                            (i == 0 ? "{" : ", ")
                                    + JsonValues.quote(key)
                                    + ": "
                                    + JsonValues.print(
                                            terms.get(i).type(), terms.get(i).evaluate(scope))));
            checkRowSize(text.length());
        }
        out.value(text.int8('}').toBytes());
    }
}

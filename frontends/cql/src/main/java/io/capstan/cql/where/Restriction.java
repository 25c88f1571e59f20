package io.capstan.cql.where;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.syntax.Operator;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Term;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One relation with its terms compiled.
///
/// `operands` has one term, or one for each choice of `IN`; with `isList` that one term is the list
/// of the choices. `entryKey` is the key in `map[key] = value`.
record Restriction(
        Form form,
        List<Column> columns,
        Operator operator,
        List<Term> operands,
        boolean isList,
        @Nullable Term entryKey) {
    /// What stands on the left.
    enum Form {
        COLUMN,
        TUPLE,
        TOKEN
    }

    Column first() {
        return columns.getFirst();
    }

    boolean isEquality() {
        return operator == Operator.IN || (operator == Operator.EQ && entryKey == null);
    }

    boolean isContains() {
        return operator.isContains() || entryKey != null;
    }

    /// Each choice has a value for each column; that of a slice may end earlier.
    List<List<Bytes>> choices(Scope scope) {
        var choices = new ArrayList<List<Bytes>>(operands.size());
        for (Term operand : operands) {
            if (operator == Operator.IN
                    && !isList
                    && !first().isKey()
                    && operand.evaluate(scope) == null) continue;
            Bytes value = required(operand, scope);
            if (!isList) choices.add(components(operand.type(), value));
            else
                for (Bytes each : Elements.of(operand.type(), value))
                    choices.add(components(operand.type().partAt(0), each));
        }
        return choices;
    }

    /// The one operand of a relation other than `IN`.
    Bytes value(Scope scope) {
        return required(operands.getFirst(), scope);
    }

    long token(Scope scope) {
        Bytes value = value(scope);
        check(!value.isEmpty(), "Invalid empty value for the partition key token");
        return value.longAt(0);
    }

    private List<Bytes> components(CqlType type, Bytes value) {
        if (form != Form.TUPLE) return List.of(value);
        var components = new ArrayList<Bytes>();
        for (Bytes each : Elements.split(type, value)) {
            if (each == null && operator == Operator.IN)
                throw invalid("Invalid null value in condition for columns: {}", columns);
            if (each == null)
                throw invalid(
                        "Invalid null value {}for column {}",
                        operator.isSlice() ? "in condition " : "",
                        columns.get(components.size()));
            components.add(each);
        }
        return components;
    }

    private Bytes required(Term term, Scope scope) {
        boolean filters = !first().isKey() || isContains();
        if (term.isUnset(scope))
            throw invalid(
                    "{} unset value for column {}",
                    filters && !isList ? "Unsupported" : "Invalid",
                    first());
        Bytes value = term.evaluate(scope);
        if (value != null) return value;
        check(entryKey == null, "Unsupported null map value for column {}", first());
        check(form != Form.TOKEN, "Invalid null token value");
        throw invalid(
                isList
                        ? "Invalid null value for column {}"
                        : filters
                                ? "Unsupported null value for column {}"
                                : "Invalid null value in condition for column {}",
                first());
    }

    Predicate<Scope.Source> filter(Scope scope) {
        if (isContains()) return containment(scope);
        var wanted = new TreeSet<Bytes>();
        for (List<Bytes> choice : choices(scope)) wanted.add(ascending(choice));
        return row -> {
            var values = new ArrayList<Bytes>();
            for (Column column : columns) {
                Bytes value = row.value(column);
                if (value == null) return false;
                values.add(value);
            }
            return operator.isSlice()
                    ? operator.accepts(ascending(values).compareTo(wanted.first()))
                    : wanted.contains(ascending(values));
        };
    }

    private Bytes ascending(List<Bytes> values) {
        var out = new BodyWriter();
        for (int i = 0; i < values.size(); i++)
            OrderedBytes.write(out, columns.get(i).type(), values.get(i), false);
        return out.toBytes();
    }

    private Predicate<Scope.Source> containment(Scope scope) {
        CqlType type = first().type();
        Bytes wanted = value(scope);
        if (operator == Operator.CONTAINS)
            return row -> Elements.contains(type, row.value(first()), wanted);
        if (entryKey == null)
            return row -> Elements.lookUp(type, row.value(first()), wanted) != null;
        Bytes key = key(entryKey, scope);
        return row -> {
            Bytes found = Elements.lookUp(type, row.value(first()), key);
            return found != null && OrderedBytes.compare(type.partAt(1), found, wanted) == 0;
        };
    }

    private Bytes key(Term term, Scope scope) {
        check(!term.isUnset(scope), "Unsupported unset map key for column {}", first());
        Bytes key = term.evaluate(scope);
        if (key == null) throw invalid("Unsupported null map key for column {}", first());
        return key;
    }

    /// Whether Cassandra would answer this relation with the index.
    boolean isServedBy(Index index) {
        if (form == Form.TOKEN
                || columns.stream().noneMatch(column -> column.id() == index.column()))
            return false;
        if (form == Form.TUPLE) return operator == Operator.EQ;
        return switch (index.part()) {
            case WHOLE, FULL ->
                    isSingleValue()
                            || (index.attached()
                                    && operator.isSlice()
                                    && first().type() instanceof Scalar type
                                    && !type.isText()
                                    && type != Scalar.BOOLEAN
                                    && type != Scalar.BLOB
                                    && type != Scalar.UUID);
            case VALUES -> operator == Operator.CONTAINS;
            case KEYS -> operator == Operator.CONTAINS_KEY;
            case ENTRIES -> entryKey != null;
        };
    }

    boolean isSingleValue() {
        return operator == Operator.EQ && entryKey == null;
    }

    /// What to look up in an index that serves this relation, which is no slice.
    Bytes indexTerm(Scope scope) {
        if (entryKey != null)
            return Storage.entryTerm(first().type(), key(entryKey, scope), value(scope));
        return Storage.term(operands.getFirst().type(), value(scope));
    }
}

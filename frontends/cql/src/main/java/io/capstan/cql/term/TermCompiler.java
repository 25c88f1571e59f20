package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Expression.*;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns the terms and selectors of a statement on one table into [Term]s.
///
/// Types flow inwards where something receives the value, and outwards otherwise.
public final class TermCompiler {
    /// An aggregate function in a selector, and its argument.
    public record Aggregation(Supplier<Aggregate> start, Term argument) {}

    /// A term may be compiled again once its type is known, so nesting multiplies the work. More is
    /// refused.
    private static final int MAX_STEPS = 200_000;

    private int steps;
    private boolean allowsAggregates = true;
    private final Keyspace keyspace;
    private final Table table;
    private final Markers markers;
    private final List<Aggregation> aggregations = new ArrayList<>();
    private final List<Column> columnsRead = new ArrayList<>();

    public TermCompiler(Keyspace keyspace, Table table, Markers markers) {
        this.keyspace = keyspace;
        this.table = table;
        this.markers = markers;
    }

    /// For all that follows the selectors.
    public void forbidAggregates() {
        allowsAggregates = false;
    }

    public Table table() {
        return table;
    }

    public List<Aggregation> aggregations() {
        return aggregations;
    }

    /// The columns that the selectors so far have named.
    public List<Column> columnsRead() {
        return columnsRead;
    }

    public Term compile(Expression value, String name, CqlType type) {
        return switch (value) {
            case Literal literal -> Literals.compile(literal, new Slot(name, type));
            case Marker marker -> markers.add(marker, table, new Slot(name, type));
            case TupleLiteral(List<Expression> one)
                    when one.size() == 1 && !(type instanceof CqlType.TupleType) ->
                    compile(one.getFirst(), name, type);
            case ListLiteral _, SetLiteral _, MapLiteral _, TupleLiteral _ ->
                    new CompositeLiterals(this, name, type).compile(value);
            case TypeHint hint -> {
                CqlType hinted = keyspace.resolve(hint.type());
                check(
                        Literals.isAssignable(hinted, type),
                        "Cannot assign value {} to {} of type {}",
                        hint,
                        name,
                        type);
                yield compile(hint.value(), name, hinted);
            }
            case Call _,
                    Arithmetic _,
                    Negation _,
                    Cast _,
                    ColumnName _,
                    Field _,
                    Element _,
                    Range _ -> {
                Term term = computed(value, type);
                check(
                        Literals.isAssignable(term.type(), type),
                        "Type error: cannot assign result of function {} (type {}) to {} (type {})",
                        value instanceof Call call ? "system." + call.name() : value,
                        term.type(),
                        name,
                        type);
                yield term;
            }
        };
    }

    /// Compiles a selector, which must show its own type.
    public Term select(Expression value) {
        Term term = typed(value);
        if (term != null) return term;
        if (value instanceof Marker)
            throw invalid(
                    "Cannot infer type for term ? in selection clause (try using a cast to force a type)");
        throw invalid(
                "Cannot infer type for term {} in selection clause (try using a cast to force a type)",
                value);
    }

    /// Null for constants and markers, whose types depend on where they stand.
    @Nullable Term typed(Expression value) {
        return switch (value) {
            case Literal _, Marker _ -> null;
            case TupleLiteral(List<Expression> one) when one.size() == 1 -> typed(one.getFirst());
            case ListLiteral _, SetLiteral _, MapLiteral _, TupleLiteral _ ->
                    CompositeLiterals.infer(this, value, false);
            case TypeHint hint -> {
                CqlType type = keyspace.resolve(hint.type());
                Term term = compile(hint.value(), hint.toString(), type);
                yield new Term.Computed(type, term::evaluate);
            }
            case Call _,
                    Arithmetic _,
                    Negation _,
                    Cast _,
                    ColumnName _,
                    Field _,
                    Element _,
                    Range _ ->
                    computed(value, null);
        };
    }

    /// Like [#typed], but a constant gets the type that it prefers.
    @Nullable Term preferred(Expression value) {
        return switch (value) {
            case Literal literal -> {
                Scalar type = Literals.preferredType(literal);
                yield type == null ? null : compile(literal, literal.text(), type);
            }
            case TupleLiteral(List<Expression> one) when one.size() == 1 ->
                    preferred(one.getFirst());
            case ListLiteral _, SetLiteral _, MapLiteral _, TupleLiteral _ ->
                    CompositeLiterals.infer(this, value, true);
            default -> typed(value);
        };
    }

    private Term computed(Expression value, @Nullable CqlType wanted) {
        check(++steps <= MAX_STEPS, "The statement's terms are too complex to find their types");
        return switch (value) {
            case Call call when call.readsCell() -> CellSelectors.compile(this, call);
            case Call call -> new Calls(this, call).compile(wanted);
            case Arithmetic operation -> Operations.compile(this, operation, wanted);
            case Negation(Expression operand) ->
                    Operations.negate(
                            wanted == null
                                    ? select(operand)
                                    : compile(operand, operand.toString(), wanted));
            case Cast cast -> {
                Term operand = preferred(cast.value());
                if (operand == null)
                    throw invalid(
                            "Ambiguous call to function system.cast_as_{}: use a type hint to give the type of {}",
                            cast.type(),
                            cast.value());
                yield Casts.cast(operand, cast);
            }
            case Field field -> field(select(field.of()), field);
            case Element element -> element(select(element.of()), element);
            case Range range -> range(select(range.of()), range);
            default -> column(table.require(value.toString()));
        };
    }

    public Term column(Column column) {
        columnsRead.add(column);
        return new Term.Computed(column.type(), scope -> scope.column(column));
    }

    Term aggregate(CqlType type, Supplier<Aggregate> start, Term argument) {
        check(allowsAggregates, "Aggregation function are not supported in the where clause");
        int index = aggregations.size();
        aggregations.add(new Aggregation(start, argument));
        return new Term.Computed(type, scope -> scope.aggregate(index).result());
    }

    private static Term field(Term whole, Field field) {
        if (!(whole.type() instanceof CqlType.UserType type))
            throw invalid(
                    "Invalid field selection: {} of type {} is not a user type",
                    field.of(),
                    whole.type());
        int position = type.names().indexOf(field.name());
        check(position >= 0, "{} of type {} has no field {}", field.of(), type, field.name());
        return new Term.Computed(
                type.partAt(position),
                scope -> {
                    Bytes value = whole.evaluate(scope);
                    return value == null ? null : Elements.split(type, value).get(position);
                });
    }

    private Term element(Term whole, Element element) {
        CqlType type = keyed(whole, element.of(), "element");
        Term key = key(element.key(), element.of(), type);
        return new Term.Computed(
                type.parts().getLast(),
                scope -> {
                    check(
                            !key.isUnset(scope),
                            "Invalid unset value for element selection on {}",
                            element.of());
                    Bytes wanted = key.evaluate(scope);
                    if (wanted == null)
                        throw invalid(
                                "Invalid null value for element selection on {}", element.of());
                    return Elements.lookUp(type, whole.evaluate(scope), wanted);
                });
    }

    Term key(Expression key, Expression of, CqlType type) {
        return compile(
                key,
                (type instanceof CqlType.MapType ? "key(" : "value(") + of + ")",
                type.partAt(0));
    }

    private Term range(Term whole, Range range) {
        CqlType type = keyed(whole, range.of(), "slice");
        Term from = range.from() == null ? null : key(range.from(), range.of(), type);
        Term to = range.to() == null ? null : key(range.to(), range.of(), type);
        return new Term.Computed(
                type,
                scope -> {
                    Bytes low = bound(from, scope, range);
                    Bytes high = bound(to, scope, range);
                    List<Bytes> elements = Elements.of(type, whole.evaluate(scope));
                    var kept = new ArrayList<Bytes>();
                    for (int i = 0, step = type.parts().size(); i < elements.size(); i += step) {
                        if (low != null
                                && OrderedBytes.compare(type.partAt(0), elements.get(i), low) < 0)
                            continue;
                        if (high == null
                                || OrderedBytes.compare(type.partAt(0), elements.get(i), high) <= 0)
                            kept.addAll(elements.subList(i, i + step));
                    }
                    return kept.isEmpty() && (type.isMultiCell() || whole.evaluate(scope) == null)
                            ? null
                            : Elements.join(type, kept);
                });
    }

    private static @Nullable Bytes bound(@Nullable Term term, Scope scope, Range range) {
        if (term == null || term.isUnset(scope)) return null;
        Bytes value = term.evaluate(scope);
        check(value != null, "Invalid null value for slice selection on {}", range.of());
        return value;
    }

    private static CqlType keyed(Term whole, Expression of, String what) {
        CqlType type = whole.type();
        check(
                type.isCollection(),
                "Invalid {} selection: {} is of type {} is not a collection",
                what,
                of,
                type);
        check(
                !(type instanceof CqlType.ListType),
                "{} selection is only allowed on sets and maps, but {} is a list",
                what.equals("slice") ? "Slice" : "Element",
                of);
        return type;
    }
}

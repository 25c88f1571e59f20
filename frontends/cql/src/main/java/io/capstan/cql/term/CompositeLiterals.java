package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Expression.*;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compiles the literal of a collection, tuple, user type or vector for what receives it.
final class CompositeLiterals {
    private final TermCompiler compiler;
    private final String name;
    private final CqlType type;

    CompositeLiterals(TermCompiler compiler, String name, CqlType type) {
        this.compiler = compiler;
        this.name = name;
        this.type = type;
    }

    Term compile(Expression literal) {
        List<Expression> elements = elementsOf(literal);
        if (literal instanceof MapLiteral
                && elements.getFirst() instanceof ColumnName
                && !(type instanceof CqlType.MapType
                        && compiler.table().column(elements.getFirst().toString()) != null)) {
            return userType(elements);
        }
        if (literal instanceof TupleLiteral) return tuple(elements);
        if (literal instanceof ListLiteral && type instanceof CqlType.VectorType vector) {
            check(
                    elements.size() == vector.dimension(),
                    "Invalid vector literal for {} of type {}; expected {} elements, but given {}",
                    name,
                    type,
                    vector.dimension(),
                    elements.size());
        } else {
            String kind =
                    literal instanceof ListLiteral
                            ? "list"
                            : literal instanceof MapLiteral ? "map" : "set";
            boolean emptyMap =
                    kind.equals("set") && elements.isEmpty() && type instanceof CqlType.MapType;
            if (kind.equals("list") && !(type instanceof CqlType.ListType))
                throw invalid(
                        "Unexpected receiver type '{}'; only list and vector are expected", type);
            check(
                    emptyMap || kind.equals(Elements.kind(type)),
                    "Invalid {} literal for {} of type {}",
                    kind,
                    name,
                    type);
        }
        var terms = new ArrayList<Term>();
        for (Expression element : elements) terms.add(element(element, terms.size()));
        return join(type, terms);
    }

    private Term element(Expression element, int position) {
        String role = type instanceof CqlType.MapType && position % 2 == 0 ? "key" : "value";
        check(
                fits(element, type.partAt(position)),
                "Invalid {} literal for {}: {} {} is not of type {}",
                Elements.kind(type),
                name,
                role,
                element,
                type.partAt(position));
        return compiler.compile(element, role + "(" + name + ")", type.partAt(position));
    }

    private Term tuple(List<Expression> elements) {
        check(
                type instanceof CqlType.TupleType,
                "Invalid tuple type literal for {} of type {}",
                name,
                type);
        check(
                elements.size() <= type.parts().size(),
                "Invalid tuple literal for {}: too many elements. Type {} expects {} but got {}",
                name,
                type,
                type.parts().size(),
                elements.size());
        var terms = new ArrayList<Term>();
        for (Expression element : elements) {
            int position = terms.size();
            check(
                    fits(element, type.partAt(position)),
                    "Invalid tuple literal for {}: component {} is not of type {}",
                    name,
                    position,
                    type.partAt(position));
            terms.add(
                    compiler.compile(element, name + "[" + position + "]", type.partAt(position)));
        }
        return join(type, terms);
    }

    private Term userType(List<Expression> elements) {
        if (!(type instanceof CqlType.UserType user))
            throw invalid("Invalid user type literal for {} of type {}", name, type);
        var terms = new ArrayList<Term>();
        for (CqlType field : user.fields()) terms.add(new Term.Constant(field, null));
        for (int i = 0; i < elements.size(); i += 2) {
            String field = elements.get(i).toString();
            int position = user.names().indexOf(field);
            check(
                    position >= 0,
                    "Unknown field '{}' in value of user defined type {}",
                    field,
                    user.name());
            check(
                    fits(elements.get(i + 1), user.partAt(position)),
                    "Invalid user type literal for {}: field {} is not of type {}",
                    name,
                    field,
                    user.partAt(position));
            terms.set(
                    position,
                    compiler.compile(
                            elements.get(i + 1), name + "." + field, user.partAt(position)));
        }
        return join(type, terms);
    }

    private static boolean fits(Expression element, CqlType type) {
        if (!(element instanceof Literal literal) || literal.kind() == Kind.NULL) return true;
        return type instanceof Scalar scalar && Literals.accepts(scalar, literal.kind());
    }

    private static Term join(CqlType type, List<Term> terms) {
        boolean hasFields = type instanceof CqlType.TupleType || type instanceof CqlType.UserType;
        return new Term.Computed(
                type,
                scope -> {
                    var values = new ArrayList<@Nullable Bytes>();
                    for (Term term : terms) {
                        if (term.isUnset(scope)) throw unset(type, values.size());
                        values.add(term.evaluate(scope));
                        check(
                                hasFields || values.getLast() != null,
                                "null is not supported inside {}",
                                type.isCollection() ? "collections" : "vectors");
                    }
                    return Elements.joinSorted(type, values);
                });
    }

    private static CqlException unset(CqlType type, int position) {
        if (type instanceof CqlType.UserType user)
            return invalid(
                    "Invalid unset value for field '{}' of user defined type {}",
                    user.names().get(position),
                    user.name());
        if (type instanceof CqlType.TupleType)
            return invalid("Invalid unset value for tuple field number {}", position);
        return invalid("unset value is not supported inside collections");
    }

    /// Null if the elements do not show the type. With `guess`, constants show the one they prefer.
    static @Nullable Term infer(TermCompiler compiler, Expression literal, boolean guess) {
        List<Expression> elements = elementsOf(literal);
        int count =
                literal instanceof TupleLiteral
                        ? elements.size()
                        : literal instanceof MapLiteral ? 2 : 1;
        var typed = new ArrayList<@Nullable Term>();
        var parts = new TreeMap<Integer, CqlType>();
        for (Expression element : elements) {
            boolean field =
                    literal instanceof MapLiteral
                            && typed.size() % 2 == 0
                            && element instanceof ColumnName
                            && compiler.table().column(element.toString()) == null;
            Term term =
                    field ? null : guess ? compiler.preferred(element) : compiler.typed(element);
            if (term != null) parts.putIfAbsent(typed.size() % count, term.type().freeze());
            typed.add(term);
        }
        if (parts.size() < count) return null;
        List<CqlType> types = List.copyOf(parts.values());
        CqlType type =
                switch (literal) {
                    case ListLiteral _ -> new CqlType.ListType(types.getFirst(), true);
                    case SetLiteral _ -> new CqlType.SetType(types.getFirst(), true);
                    case MapLiteral _ ->
                            new CqlType.MapType(types.getFirst(), types.getLast(), true);
                    default -> new CqlType.TupleType(types);
                };
        var terms = new ArrayList<Term>();
        for (Term term : typed) {
            int position = terms.size();
            if (term != null)
                check(
                        Literals.isAssignable(term.type(), type.partAt(position)),
                        "Invalid collection literal: all selectors must have the same CQL type inside collection literals");
            terms.add(
                    term != null
                            ? term
                            : compiler.compile(
                                    elements.get(position),
                                    literal.toString(),
                                    type.partAt(position)));
        }
        return join(type, terms);
    }

    private static List<Expression> elementsOf(Expression literal) {
        return switch (literal) {
            case ListLiteral list -> list.elements();
            case SetLiteral set -> set.elements();
            case MapLiteral map -> map.elements();
            default -> ((TupleLiteral) literal).elements();
        };
    }
}

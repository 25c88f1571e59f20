package io.capstan.cql.term;

import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import java.util.List;
import java.util.TreeMap;

/// Collects the names and types of a statement's bind markers while its terms are compiled.
public final class Markers {
    /// `column` is the one that receives the marker's value as it is, if any.
    public record Variable(Table table, Slot slot) {}

    private final TreeMap<Integer, Variable> variables = new TreeMap<>();

    Term add(Expression.Marker marker, Table table, Slot receiver) {
        String name = marker.name() == null ? receiver.name() : marker.name();
        variables.put(marker.index(), new Variable(table, new Slot(name, receiver.type())));
        return new Term.Bound(receiver.type(), marker.index(), receiver.name());
    }

    public List<Variable> variables() {
        return List.copyOf(variables.values());
    }
}

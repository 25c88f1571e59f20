package io.capstan.cql.term;

import io.capstan.cql.type.CqlType;

/// A named place of some type: a bind marker, a column of a result, or whatever receives a term.
public record Slot(String name, CqlType type) {}

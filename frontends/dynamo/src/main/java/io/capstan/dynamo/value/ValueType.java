package io.capstan.dynamo.value;

import java.util.Optional;

/// The types of attribute values, named as in the API. The position of each is stored.
public enum ValueType {
    S,
    N,
    B,
    BOOL,
    NULL,
    L,
    M,
    SS,
    NS,
    BS;

    /// Whether values of this type have an order, and so can be keys and members of sets.
    public boolean isOrdered() {
        return this == S || this == N || this == B;
    }

    public boolean isSet() {
        return this == SS || this == NS || this == BS;
    }

    /// The type of a set's members.
    public ValueType memberType() {
        return this == SS ? S : this == NS ? N : B;
    }

    public static Optional<ValueType> named(String name) {
        for (ValueType type : values()) if (type.name().equals(name)) return Optional.of(type);
        return Optional.empty();
    }
}

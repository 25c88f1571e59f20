package io.capstan.sql.type;

import java.util.List;

/// A composite type, or the type of the rows of a relation. The [SqlType] has the fields.
///
/// @param numbers the `attnum` of each field, by which stored values name it
public record CompositeType(Identity identity, List<Integer> numbers) implements UserType {
    public CompositeType {
        numbers = List.copyOf(numbers);
    }
}

package io.capstan.cql.syntax;

import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A type as it is written.
public sealed interface TypeName {
    record Native(Scalar type) implements TypeName {
        @Override
        public String toString() {
            return type.toString();
        }
    }

    /// `name` is list, set, map, tuple or frozen.
    record Generic(String name, List<TypeName> parts) implements TypeName {
        @Override
        public String toString() {
            return parts.stream()
                    .map(TypeName::toString)
                    .collect(Collectors.joining(", ", name + "<", ">"));
        }
    }

    record Vector(TypeName element, int dimension) implements TypeName {
        @Override
        public String toString() {
            return "vector<" + element + ", " + dimension + ">";
        }
    }

    record User(@Nullable String keyspace, String name) implements TypeName {
        @Override
        public String toString() {
            return keyspace == null ? name : keyspace + "." + name;
        }
    }
}

package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Validation;
import org.jspecify.annotations.Nullable;

/// A value that is computed when its statement runs.
public sealed interface Term {
    CqlType type();

    @Nullable Bytes evaluate(Scope scope);

    /// Only a bind marker can be unset; evaluating it is then an error.
    default boolean isUnset(Scope scope) {
        return false;
    }

    record Constant(CqlType type, @Nullable Bytes value) implements Term {
        @Override
        public @Nullable Bytes evaluate(Scope scope) {
            scope.countComputed(value);
            return value;
        }
    }

    record Bound(CqlType type, int marker, String name) implements Term {
        @Override
        public @Nullable Bytes evaluate(Scope scope) {
            if (isUnset(scope)) throw invalid("Invalid unset value for column {}", name);
            Bytes value = scope.bound(marker);
            scope.countComputed(value);
            return value == null ? null : Validation.validate(type, value);
        }

        @Override
        public boolean isUnset(Scope scope) {
            return scope.isUnset(marker);
        }
    }

    /// How a [Computed] term gets its value.
    interface Formula {
        @Nullable Bytes apply(Scope scope);
    }

    record Computed(CqlType type, Formula formula) implements Term {
        /// A larger value is refused, because nested functions could double it at each level.
        private static final int MAX_BYTES = 16 << 20;

        @Override
        public @Nullable Bytes evaluate(Scope scope) {
            Bytes value = formula.apply(scope);
            scope.countComputed(value);
            if (value != null && value.length() > MAX_BYTES)
                throw invalid("A computed value is larger than {} bytes", MAX_BYTES);
            return value;
        }
    }
}

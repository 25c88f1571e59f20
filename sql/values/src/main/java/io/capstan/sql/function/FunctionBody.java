package io.capstan.sql.function;

import io.capstan.core.Bytes;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The code of a function, in one form for each [FunctionKind].
public sealed interface FunctionBody {
    /// Gives one value.
    @FunctionalInterface
    non-sealed interface Scalar extends FunctionBody {
        @Nullable Object apply(Arguments arguments);
    }

    /// A strict function of two values whose work and result are small if these are. Comparisons
    /// and arithmetic have this form, which a call can use without an array of arguments.
    @FunctionalInterface
    interface Binary extends Scalar {
        Object apply(Object left, Object right);

        @Override
        default Object apply(Arguments arguments) {
            return apply(arguments.value(0), arguments.value(1));
        }
    }

    /// The bytes of a text or `bytea`. A call knows them without reading a value in chunks.
    record OctetLength() implements Scalar {
        @Override
        public Object apply(Arguments arguments) {
            Bytes content =
                    arguments.value(0) instanceof String text
                            ? Bytes.utf8(text)
                            : arguments.bytes(0);
            return (long) content.length();
        }
    }

    /// It reads stored data in its statement's snapshot, as a stable routine may.
    @FunctionalInterface
    interface Reading extends Scalar {}

    /// It writes in the caller's transaction, as a volatile routine may.
    @FunctionalInterface
    interface Writing extends Scalar {}

    /// Gives a value for each row. It reads its arguments before it returns.
    @FunctionalInterface
    non-sealed interface SetReturning extends FunctionBody {
        Iterator<? extends @Nullable Object> rows(Arguments arguments);
    }

    /// Starts a group.
    @FunctionalInterface
    non-sealed interface Aggregate extends FunctionBody {
        AggregateState start();
    }

    /// Gives the value for one row of a partition.
    @FunctionalInterface
    non-sealed interface Window extends FunctionBody {
        @Nullable Object apply(WindowRow row);
    }
}

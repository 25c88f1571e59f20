package io.capstan.sql.function;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A routine of the catalog, as a call sees it.
///
/// @param definition takes one argument for each parameter; a variadic one takes an array
/// @param defaults the SQL of the defaults of the last parameters
/// @param outputPositions the parameters of a procedure that give its result
/// @param hidesLaterBuiltIns whether it may be older than the `LaterBuiltIns` of its name
public record UserRoutine(
        Identity identity,
        FunctionDefinition definition,
        List<String> defaults,
        boolean isProcedure,
        List<Integer> outputPositions,
        boolean hidesLaterBuiltIns) {
    /// Which routine a [FunctionBody] calls, and how a stored expression writes the call.
    ///
    /// @param sqlName with its schema, and quoted where SQL needs that
    /// @param isOfPresent whether it runs as of today in a transaction that reads the past
    public record Identity(int oid, String sqlName, boolean isVariadic, boolean isOfPresent) {}

    /// The body of a routine of the catalog.
    public interface Body {
        Identity identity();
    }

    /// An argument as a call writes it: for the parameter at `position`, and with its name unless
    /// that is empty.
    public record WrittenArgument(int position, String name) {}

    /// Runs a function or procedure in the session.
    ///
    /// @param written null if the call has all arguments in their order
    public record ScalarBody(Identity identity, @Nullable List<WrittenArgument> written)
            implements FunctionBody.Scalar, Body {
        public ScalarBody(Identity identity) {
            this(identity, null);
        }

        @Override
        public @Nullable Object apply(Arguments arguments) {
            return arguments.context().routines().call(identity.oid(), arguments);
        }
    }

    /// Runs a set-returning function in the session.
    public record SetBody(Identity identity) implements FunctionBody.SetReturning, Body {
        @Override
        public Iterator<? extends @Nullable Object> rows(Arguments arguments) {
            return arguments.context().routines().rows(identity.oid(), arguments);
        }
    }

    /// Calls the function behind an operator.
    public record OperatorBody(Identity identity, FunctionDefinition function)
            implements FunctionBody.Scalar, Body {
        @Override
        public @Nullable Object apply(Arguments arguments) {
            return new ResolvedCall(
                            function,
                            arguments.call().argumentTypes(),
                            arguments.call().resultType())
                    .invoke(arguments.context(), arguments.all());
        }
    }

    public List<Signature.Part> parameters() {
        return definition.signature().parameters();
    }
}

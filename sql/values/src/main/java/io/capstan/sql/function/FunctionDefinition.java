package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One overload of a function or an operator. A strict one is not run if an argument is NULL.
///
/// @param isBatchable whether a statement may call it for later rows before it writes earlier ones
/// @param isReplayable whether the event loop may call it, and call it again in each pass of a
///   statement
public record FunctionDefinition(
        Signature signature,
        Volatility volatility,
        boolean isStrict,
        FunctionBody body,
        boolean isBatchable,
        boolean isReplayable,
        @Nullable Owner extension) {
    /// The extension that has added a function to its database.
    public record Owner(int oid, int schemaOid, String schema) {}

    /// Unless it says so, a function is not replayable, and a volatile one is not batchable.
    public FunctionDefinition(
            Signature signature, Volatility volatility, boolean isStrict, FunctionBody body) {
        this(signature, volatility, isStrict, body, volatility != Volatility.VOLATILE, false, null);
    }

    public String name() {
        return signature.name();
    }

    public FunctionDefinition with(Signature other) {
        return new FunctionDefinition(
                other, volatility, isStrict, body, isBatchable, isReplayable, extension);
    }

    /// The other body must do the same kind of work.
    FunctionDefinition with(FunctionBody other) {
        return new FunctionDefinition(
                signature, volatility, isStrict, other, isBatchable, isReplayable, extension);
    }

    public FunctionDefinition asStrict() {
        return new FunctionDefinition(
                signature, volatility, true, body, isBatchable, isReplayable, extension);
    }

    FunctionDefinition asBatchable() {
        return new FunctionDefinition(
                signature, volatility, isStrict, body, true, isReplayable, extension);
    }

    FunctionDefinition asReplayable() {
        return new FunctionDefinition(
                signature, volatility, isStrict, body, isBatchable, true, extension);
    }

    /// `types` gives the extension's types the oids that they have in its database.
    public FunctionDefinition ownedBy(Owner owner, UnaryOperator<SqlType> types) {
        return new FunctionDefinition(
                signature.mapTypes(types),
                volatility,
                isStrict,
                body,
                isBatchable,
                isReplayable,
                owner);
    }

    /// The call with arguments of these types, if they fit.
    public Optional<ResolvedCall> resolve(List<SqlType> arguments) {
        return TypeBinding.fits(signature, arguments, true)
                ? Optional.of(TypeBinding.resolve(this, arguments))
                : Optional.empty();
    }

    public boolean isOperator() {
        return !Character.isJavaIdentifierStart(name().charAt(0));
    }

    public FunctionKind kind() {
        return switch (body) {
            case FunctionBody.Scalar _ -> FunctionKind.SCALAR;
            case FunctionBody.SetReturning _ -> FunctionKind.SET_RETURNING;
            case FunctionBody.Aggregate _ -> FunctionKind.AGGREGATE;
            case FunctionBody.Window _ -> FunctionKind.WINDOW;
        };
    }
}

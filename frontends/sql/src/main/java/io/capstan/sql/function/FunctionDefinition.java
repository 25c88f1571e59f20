package io.capstan.sql.function;

import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// One overload of a function or an operator. A strict one is not run if an argument is NULL.
///
/// @param isBatchable whether a statement may call it for later rows before it writes earlier ones
public record FunctionDefinition(
        Signature signature,
        Volatility volatility,
        boolean isStrict,
        FunctionBody body,
        boolean isBatchable) {
    /// A volatile function is not batchable unless it says so.
    public FunctionDefinition(
            Signature signature, Volatility volatility, boolean isStrict, FunctionBody body) {
        this(signature, volatility, isStrict, body, volatility != Volatility.VOLATILE);
    }

    public String name() {
        return signature.name();
    }

    public FunctionDefinition with(Signature other) {
        return new FunctionDefinition(other, volatility, isStrict, body, isBatchable);
    }

    /// The call with arguments of these types, if they fit.
    public Optional<ResolvedCall> resolve(List<SqlType> arguments) {
        return TypeBinding.fits(signature, arguments)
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

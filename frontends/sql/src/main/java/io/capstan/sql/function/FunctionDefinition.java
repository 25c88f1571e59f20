package io.capstan.sql.function;

/// One overload of a function or an operator. A strict one is not run if an argument is NULL.
public record FunctionDefinition(
        Signature signature, Volatility volatility, boolean isStrict, FunctionBody body) {
    public String name() {
        return signature.name();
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

package io.capstan.lua.compiler;

import io.capstan.lua.value.Budget;

/// Compiles the text of a script or of a `loadstring`.
public final class ChunkCompiler {
    /// How deeply blocks and expressions may nest. It bounds the parser's Java stack; more is a
    /// syntax error. Chains such as `a + b + c`, `a .. b .. c` and `elseif` do not nest.
    public static final int MAX_NESTING = 60;

    /// The locals in scope in one function. More is a syntax error.
    public static final int MAX_LOCALS = 200;

    /// The outer locals that one function uses. More is a syntax error.
    public static final int MAX_UPVALUES = 60;

    /// The pending operands of one statement, such as a call's arguments. More is a syntax error.
    public static final int MAX_OPERANDS = 500;

    private static final int STEPS_PER_SOURCE_BYTE = 8;

    /// In the densest source, each byte becomes an instruction.
    private static final int BYTES_PER_SOURCE_BYTE = 128;

    private ChunkCompiler() {}

    /// Returns the chunk as a function of `...`.
    ///
    /// @throws LuaError with a complete message, if the syntax is wrong
    public static Prototype compile(String source, String chunkName, Budget budget) {
        budget.steps(STEPS_PER_SOURCE_BYTE * (source.length() + 8L));
        budget.allocate(BYTES_PER_SOURCE_BYTE * (source.length() + 8L));
        var tokens = new Tokens(new Lexer(source, chunkName, budget));
        var code = new FunctionBuilder(tokens, chunkName);
        code.allowVarargs();
        new StatementParser(tokens, code).statements();
        tokens.expect(Token.END);
        return code.finish();
    }
}

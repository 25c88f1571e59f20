package io.capstan.lua.compiler;

import java.util.List;

/// One step of a compiled function. [Op] says what `a`, `b` and the constant mean.
///
/// @param origins where the operands came from, for error messages
public record Instruction(Op op, int a, int b, Object constant, int line, List<Origin> origins) {
    /// As a number of results: as many as there are.
    public static final int ALL = -1;

    public Origin origin(int operand) {
        return operand < origins.size() ? origins.get(operand) : Origin.UNKNOWN;
    }
}

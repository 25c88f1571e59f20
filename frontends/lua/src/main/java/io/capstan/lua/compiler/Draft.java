package io.capstan.lua.compiler;

import static io.capstan.lua.value.Nil.NIL;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An [Instruction] that can still change: jumps learn their target later, calls their number of
/// results, and locals whether they are captured.
final class Draft {
    Op op;
    int a;
    int b;
    int line;
    Object constant = NIL;
    List<Origin> origins = List.of();
    @Nullable Local local;

    Draft(Op op, int line) {
        this.op = op;
        this.line = line;
    }

    /// @param locals the number of slots below the operand stack
    Instruction finish(int locals) {
        int slot = op.addressesOperand() ? locals + a : a;
        return new Instruction(finalOp(), slot, b, constant, line, origins);
    }

    private Op finalOp() {
        if (local == null) return op;
        if (!local.captured) return op == Op.NEW_CELL ? Op.SET_LOCAL : op;
        return switch (op) {
            case GET_LOCAL -> Op.GET_CELL;
            case SET_LOCAL -> Op.SET_CELL;
            default -> op;
        };
    }
}

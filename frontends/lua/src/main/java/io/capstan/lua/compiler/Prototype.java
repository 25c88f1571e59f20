package io.capstan.lua.compiler;

import java.util.List;

/// A compiled function. It is immutable, so threads and runs can share it.
public final class Prototype {
    /// The layout of a function's frame.
    ///
    /// @param locals the slots below the operand stack; the parameters come first
    /// @param capturedParameters the slots of the parameters that live in cells
    public record Layout(
            int parameters,
            boolean varargs,
            int locals,
            int slots,
            List<Integer> capturedParameters) {}

    /// Where a new closure finds an upvalue: in a slot, or among the upvalues, of its creator.
    public record Capture(boolean fromSlot, int index) {}

    /// Stands for the host at the bottom of a call stack.
    public static final Prototype HOST =
            new Prototype("", new Layout(0, false, 0, 0, List.of()), List.of(), List.of());

    private final String chunkName;
    private final Layout layout;
    private final List<Capture> captures;
    private final Instruction[] code;

    Prototype(String chunkName, Layout layout, List<Capture> captures, List<Instruction> code) {
        this.chunkName = chunkName;
        this.layout = layout;
        this.captures = List.copyOf(captures);
        this.code = code.toArray(new Instruction[0]);
    }

    public String chunkName() {
        return chunkName;
    }

    public Layout layout() {
        return layout;
    }

    public List<Capture> captures() {
        return captures;
    }

    public Instruction instruction(int index) {
        return code[index];
    }
}

package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.Instruction;
import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import java.util.Arrays;

/// One active call of a Lua function.
final class Frame {
    private static final Object[] NO_VALUES = {};

    final Closure closure;
    final Object[] varargs;

    /// The locals, then the operands.
    Object[] slots;

    /// The first free slot, whenever the interpreter is not running this frame.
    int top;

    /// The index of the next instruction.
    int next;

    /// How many builtins are active between this frame and the one above it.
    int builtins;

    /// The slots and extra arguments of all frames below.
    int slotsBelow;

    boolean replacedItsCaller;

    /// Takes the arguments from `source[from..to)`.
    Frame(Closure closure, Object[] source, int from, int to, Budget budget) {
        Prototype.Layout layout = closure.prototype.layout();
        budget.steps(2L + (layout.slots() + to - from) / 8);
        this.closure = closure;
        slots = new Object[layout.slots()];
        top = layout.locals();
        int given = Math.min(to - from, layout.parameters());
        System.arraycopy(source, from, slots, 0, given);
        Arrays.fill(slots, given, layout.parameters(), NIL);
        varargs = layout.varargs() ? Arrays.copyOfRange(source, from + given, to) : NO_VALUES;
        for (int i = 0; i < layout.capturedParameters().size(); i++) {
            int slot = layout.capturedParameters().get(i);
            slots[slot] = new Cell(slots[slot], budget);
        }
    }

    Instruction current() {
        return closure.prototype.instruction(Math.max(0, next - 1));
    }

    /// Takes the values that the current instruction, a call or `...`, has asked for.
    void receive(Object[] values, Budget budget) {
        Instruction instruction = current();
        int count = instruction.b() == Instruction.ALL ? values.length : instruction.b();
        top = instruction.a() + count;
        if (top > CallStack.MAX_FRAME_SLOTS) throw CallStack.overflow();
        budget.steps(count / 4);
        if (top > slots.length) slots = Arrays.copyOf(slots, top);
        for (int i = 0; i < count; i++) {
            slots[instruction.a() + i] = i < values.length ? values[i] : NIL;
        }
    }

    Closure newClosure(Prototype prototype, Budget budget) {
        var created = new Closure(prototype, budget);
        for (int i = 0; i < created.upvalues.length; i++) {
            Prototype.Capture capture = prototype.captures().get(i);
            created.upvalues[i] =
                    capture.fromSlot()
                            ? (Cell) slots[capture.index()]
                            : closure.upvalues[capture.index()];
        }
        return created;
    }
}

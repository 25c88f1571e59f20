package io.capstan.lua.vm;

import io.capstan.lua.compiler.Instruction;
import io.capstan.lua.compiler.Op;
import io.capstan.lua.compiler.Origin;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import java.util.ArrayList;
import java.util.List;

/// The active calls of one run, on the heap. The frame at the bottom stands for the host.
///
/// An error leaves the frames in place. The code that catches it reads positions from them, and
/// then unwinds.
final class CallStack {
    /// The active Lua calls. One more is the Lua error "stack overflow".
    static final int MAX_DEPTH = 20_000;

    /// The values in all frames together. More is the same error. Frames are not charged as bytes,
    /// since calls would otherwise use up the budget; this limit bounds their memory instead.
    static final int MAX_SLOTS = 1_000_000;

    /// The values in one frame, and so the arguments of one call. More is the same error.
    static final int MAX_FRAME_SLOTS = 20_000;

    private final List<Frame> frames = new ArrayList<>();
    private Frame top;

    CallStack(Budget budget) {
        top = new Frame(Closure.HOST, new Object[0], 0, 0, budget);
        frames.add(top);
    }

    static LuaError overflow() {
        return LuaError.runtime("stack overflow");
    }

    Frame top() {
        return top;
    }

    int depth() {
        return frames.size() - 1;
    }

    void push(Frame frame) {
        frame.slotsBelow = top.slotsBelow + top.slots.length + top.varargs.length;
        if (depth() == MAX_DEPTH || frame.slotsBelow > MAX_SLOTS) throw overflow();
        frames.add(frame);
        top = frame;
    }

    void pop() {
        frames.removeLast();
        top = frames.getLast();
    }

    void replaceTop(Frame frame) {
        pop();
        frame.replacedItsCaller = true;
        push(frame);
    }

    /// "user_script:3: " for the function so many levels below the running one. Empty if that is a
    /// builtin, or has ended with a tail call.
    String position(int level, Budget budget) {
        int remaining = level;
        for (int i = depth(); i > 0 && remaining >= 0; i--) {
            budget.step();
            Frame frame = frames.get(i);
            remaining -= frame.builtins;
            if (remaining == 0) {
                return frame.closure.prototype.chunkName() + ":" + frame.current().line() + ": ";
            }
            remaining -= frame.replacedItsCaller ? 2 : 1;
        }
        return "";
    }

    /// The variable through which Lua code has called the running builtin.
    Origin builtinOrigin() {
        if (depth() == 0 || top.builtins != 1) return Origin.UNKNOWN;
        Instruction call = top.current();
        return call.op() == Op.CALL || call.op() == Op.TAIL_CALL ? call.origin(0) : Origin.UNKNOWN;
    }
}

package io.capstan.lua.compiler;

/// The operations of the stack machine.
///
/// A frame has slots for the function's locals, and above them a stack of operands. Operations pop
/// their operands and push their result, unless their comment says more. `a` and `b` are the fields
/// of the [Instruction]; every jump goes to `b`.
public enum Op {
    CONSTANT(1),
    GET_LOCAL(1),
    SET_LOCAL(-1),
    /// Declares a local that a closure captures. Its slot holds a cell that holds the value.
    NEW_CELL(-1),
    GET_CELL(1),
    SET_CELL(-1),
    GET_UPVALUE(1),
    SET_UPVALUE(-1),
    GET_GLOBAL(1),
    SET_GLOBAL(-1),
    /// Indexes with the constant.
    GET_FIELD(0),
    GET_INDEX(-1),
    /// Pops a value and assigns it to the table in slot `a`, under the key in the next slot.
    SET_INDEX(-1),
    /// Replaces an object by its method and itself.
    METHOD(1),
    /// For a constructor with `a` items and `b` entries.
    NEW_TABLE(1),
    /// Pops a key and a value into the new table in slot `a`.
    SET_ENTRY(-2),
    /// Pops all above slot `a` into the new table there, from index `b` on.
    SET_LIST(0),
    ADD(-1),
    SUBTRACT(-1),
    MULTIPLY(-1),
    DIVIDE(-1),
    MODULO(-1),
    POWER(-1),
    NEGATE(0),
    NOT(0),
    LENGTH(0),
    /// Joins all from slot `a` on.
    CONCAT(0),
    EQUAL(-1),
    NOT_EQUAL(-1),
    LESS(-1),
    LESS_EQUAL(-1),
    GREATER(-1),
    GREATER_EQUAL(-1),
    JUMP(0),
    JUMP_UNLESS(-1),
    /// Jumps and keeps the operand if it is false; otherwise pops it.
    AND(-1),
    /// Jumps and keeps the operand if it is true; otherwise pops it.
    OR(-1),
    /// Calls slot `a` with all above it, and leaves `b` results from there on.
    CALL(0),
    /// A call whose frame replaces the caller's. A `RETURN` follows, for library functions.
    TAIL_CALL(0),
    /// Returns all from slot `a` on.
    RETURN(0),
    /// Leaves `b` of the extra arguments from slot `a` on.
    VARARGS(0),
    /// Makes a function of the constant, a [Prototype].
    CLOSURE(1),
    /// Pops the start, limit and step of a loop into the three locals from `a` on.
    FOR_PREPARE(-3),
    /// Pushes the next number of that loop, or jumps out.
    FOR_STEP(1),
    /// Copies an iterator's first result to the local `a`, or jumps out if it is nil.
    FOR_NEXT(0),
    /// Pops all from slot `a` on.
    DROP(0);

    /// By how much the operand stack grows, if that is always the same.
    final int growth;

    Op(int growth) {
        this.growth = growth;
    }

    /// Whether `a` is a slot of the operand stack.
    boolean addressesOperand() {
        return switch (this) {
            case SET_INDEX, SET_ENTRY, SET_LIST, CONCAT, CALL, TAIL_CALL, RETURN, VARARGS, DROP ->
                    true;
            default -> false;
        };
    }
}

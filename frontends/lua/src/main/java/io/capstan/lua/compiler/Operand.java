package io.capstan.lua.compiler;

/// An expression whose last instruction is not yet chosen, because that depends on what follows: it
/// may be read, assigned, or asked for several values.
sealed interface Operand {
    /// One value, on the stack.
    record Pushed(Origin origin) implements Operand {}

    /// A call or `...`, which so far leaves one value.
    record Multiple(Draft draft) implements Operand {}

    /// A local, an upvalue or a global. Nothing is on the stack.
    record Variable(String name) implements Operand {}

    /// `table.name`; the table is on the stack.
    record Field(Origin table, String name) implements Operand {}

    /// `table[key]`; both are on the stack, from `slot` on.
    record Element(Origin table, int slot) implements Operand {}
}

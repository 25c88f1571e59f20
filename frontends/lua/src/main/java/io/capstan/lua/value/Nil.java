package io.capstan.lua.value;

/// Lua's `nil`.
public enum Nil {
    NIL
}

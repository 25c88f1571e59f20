package io.capstan.lua.value;

/// A value that equals only itself: a table, a function or a userdata.
///
/// Its number takes the place of an address, in hashes and in `tostring`. A run numbers its objects
/// in the order of their creation; objects that all runs share derive theirs from a name.
public abstract class Reference {
    private final int number;

    protected Reference(int number) {
        this.number = number;
    }

    public final int number() {
        return number;
    }

    /// What Lua's `type` returns.
    public abstract String typeName();
}

package io.capstan.lua.value;

/// A value without contents. The only one is JSON's null, which a table can hold, unlike nil.
public final class Userdata extends Reference {
    public static final Userdata NULL = new Userdata();

    private Userdata() {
        super(0);
    }

    @Override
    public String typeName() {
        return "userdata";
    }
}

package io.capstan.sql.syntax;

/// How a statement names a role.
public record RoleName(Kind kind, String name) {
    public static final RoleName CURRENT_USER = new RoleName(Kind.CURRENT_USER, "");
    public static final RoleName PUBLIC = new RoleName(Kind.PUBLIC, "public");

    /// A name, or the keyword in its place.
    public enum Kind {
        NAMED,
        PUBLIC,
        CURRENT_USER,
        SESSION_USER
    }

    public static RoleName of(String name) {
        return name.equals(PUBLIC.name) ? PUBLIC : new RoleName(Kind.NAMED, name);
    }
}

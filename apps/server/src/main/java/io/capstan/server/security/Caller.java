package io.capstan.server.security;

import io.capstan.core.access.RoleNames;

/// A user, and where its connection comes from.
public record Caller(String user, String port, String address) {
    /// The node itself, such as its SQL engine after it has checked a statement.
    public static final Caller INTERNAL = new Caller(RoleNames.ROOT, "internal", "");

    /// A probe without a login, which must not learn the names of tables.
    public static final Caller ANONYMOUS = new Caller("", "probe", "");
}

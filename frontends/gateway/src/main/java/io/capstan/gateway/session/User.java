package io.capstan.gateway.session;

/// A client's identity, as established by [ClientConnection#authenticate].
public record User(String name) {}

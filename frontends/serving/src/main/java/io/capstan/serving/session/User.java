package io.capstan.serving.session;

/// A client's identity, as established by [ClientConnection#authenticate].
public record User(String name) {}

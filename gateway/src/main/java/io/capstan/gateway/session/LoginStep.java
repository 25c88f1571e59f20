package io.capstan.gateway.session;

/// How far a client's login has come.
public sealed interface LoginStep {
    record Accepted(User user) implements LoginStep {}

    /// The message names the cause and the remedy.
    record Refused(String message) implements LoginStep {}
}

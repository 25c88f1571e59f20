package io.capstan.client;

import io.capstan.core.field.Fields;

/// For whom a request is made.
///
/// - `user`: who is charged for it in the node's admission; empty for the client's own user. Only
///   the request port takes it, since the node trusts its own process alone. It grants nothing.
/// - `isBackground`: nobody waits for the answer. The request yields to others, and after a refusal
///   for overload it waits instead of failing.
/// - `fields`: what it adds to the request, for which the public [ClientRequest] has no place.
public record Requester(String user, boolean isBackground, Fields fields) {

    public static final Requester FOREGROUND = new Requester("", false);
    public static final Requester BACKGROUND = new Requester("", true);

    public Requester(String user, boolean isBackground) {
        this(user, isBackground, Fields.NONE);
    }
}

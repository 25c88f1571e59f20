package io.capstan.serving.session;

import io.capstan.core.time.HybridTime;

/// A client's identity, as established by [ClientConnection#authenticate].
///
/// @param created tells the user from a later one of its name
public record User(String name, HybridTime created) {
    public User(String name) {
        this(name, HybridTime.ZERO);
    }
}

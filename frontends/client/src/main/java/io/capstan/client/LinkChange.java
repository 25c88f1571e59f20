package io.capstan.client;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.NodeIdentity;

/// What a session wants done with a link: a connection to a node whose address it has learned.
/// Frames and events name a link by the id of its node, as they name a contact by its own.
public sealed interface LinkChange {
    /// Connect, make sure that `expected` is at this address, and log in. Then call
    /// [ClientCore#linkOpened], or [ClientCore#linkFailed].
    record Open(NodeIdentity expected, String address) implements LinkChange {}

    /// Close the link, unless it has ended, and report nothing more of it.
    record Close(NodeId link) implements LinkChange {}
}

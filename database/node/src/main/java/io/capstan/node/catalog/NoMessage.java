package io.capstan.node.catalog;

import io.capstan.kernel.actor.Message;

/// The message type of actors that send none and work by requests alone.
public sealed interface NoMessage extends Message {
    /// A placeholder; never sent.
    enum None implements NoMessage {}
}

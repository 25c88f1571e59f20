package io.capstan.serving.store;

import io.capstan.core.Bytes;

/// What a gateway stores about one of its clients' tables; see [DefinitionStore].
public interface Definition<D> {
    /// Codecs store the position of each.
    enum State {
        CREATING,
        ACTIVE,
        DELETING
    }

    String name();

    /// Differs between the tables that have had this name.
    long incarnation();

    State state();

    D with(State changed);

    Bytes encode();
}

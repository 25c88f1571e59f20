package io.capstan.client.transaction;

import io.capstan.core.transaction.KeyCover;

/// The routing keys that a transaction may have staged in one table. Reads of other keys need not
/// ask for staged writes.
final class StagedKeys {
    /// Those of the writes that its reads see.
    final KeyCover shown = new KeyCover();

    /// Those that the running statement has staged.
    KeyCover hidden = new KeyCover();

    void showHidden() {
        hidden.ranges().forEach(shown::add);
        hidden = new KeyCover();
    }
}

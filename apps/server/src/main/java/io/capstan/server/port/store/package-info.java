/// The key-value port, over RocksDB behind a write buffer. Start with
/// [io.capstan.server.port.store.RocksStore].
@NullMarked
package io.capstan.server.port.store;

import org.jspecify.annotations.NullMarked;

/// The state of one shard in the key-value store: versioned rows, applied position, descriptor,
/// dedup records and snapshots.
@NullMarked
package io.capstan.storage.shard;

import org.jspecify.annotations.NullMarked;

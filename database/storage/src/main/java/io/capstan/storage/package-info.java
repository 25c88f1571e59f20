/// The storage of a node: its log, and the state of each shard with versioned rows and snapshots.
@NullMarked
package io.capstan.storage;

import org.jspecify.annotations.NullMarked;

/// The node's log: segments of fixed-size blocks, one batch per turn, a recovery that distinguishes
/// corruption from a torn tail, and an index that serves the entries of each shard.
@NullMarked
package io.capstan.storage.log;

import org.jspecify.annotations.NullMarked;

/// Shard programs: code of a gateway that reads and writes the rows of one shard, at that shard and
/// as one atomic step. Start with [io.capstan.kernel.program.ShardProgram].
@NullMarked
package io.capstan.kernel.program;

import org.jspecify.annotations.NullMarked;

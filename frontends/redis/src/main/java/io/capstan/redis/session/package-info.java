/// A client's connection: its order of commands, its transaction, its waits, and the commands that
/// need no shard.
@NullMarked
package io.capstan.redis.session;

import org.jspecify.annotations.NullMarked;

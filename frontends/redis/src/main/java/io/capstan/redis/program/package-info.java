/// The shard program that carries out commands, and the forms of its arguments and output.
@NullMarked
package io.capstan.redis.program;

import org.jspecify.annotations.NullMarked;

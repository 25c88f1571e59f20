/// Compares the port with Valkey on generated commands.
@NullMarked
package io.capstan.redis.compare;

import org.jspecify.annotations.NullMarked;

/// The gateway for the clients of Redis. Start with [io.capstan.redis.RedisGateway].
@NullMarked
package io.capstan.redis;

import org.jspecify.annotations.NullMarked;

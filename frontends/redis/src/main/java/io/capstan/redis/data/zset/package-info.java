/// The commands on sorted sets.
@NullMarked
package io.capstan.redis.data.zset;

import org.jspecify.annotations.NullMarked;

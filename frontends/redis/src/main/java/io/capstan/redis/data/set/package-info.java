/// The commands on sets.
@NullMarked
package io.capstan.redis.data.set;

import org.jspecify.annotations.NullMarked;

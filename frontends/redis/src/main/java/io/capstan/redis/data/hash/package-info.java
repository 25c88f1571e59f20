/// The commands on hashes.
@NullMarked
package io.capstan.redis.data.hash;

import org.jspecify.annotations.NullMarked;

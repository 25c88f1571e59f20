/// Strings, and the commands on their bits.
@NullMarked
package io.capstan.redis.data.string;

import org.jspecify.annotations.NullMarked;

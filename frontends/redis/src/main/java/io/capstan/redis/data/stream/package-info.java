/// The commands on streams.
@NullMarked
package io.capstan.redis.data.stream;

import org.jspecify.annotations.NullMarked;

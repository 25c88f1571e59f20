/// The commands on keys, with a package for each type of value.
@NullMarked
package io.capstan.redis.data;

import org.jspecify.annotations.NullMarked;

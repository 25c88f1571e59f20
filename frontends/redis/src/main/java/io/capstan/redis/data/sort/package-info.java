/// The command that sorts a collection.
@NullMarked
package io.capstan.redis.data.sort;

import org.jspecify.annotations.NullMarked;

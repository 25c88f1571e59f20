/// The commands on lists.
@NullMarked
package io.capstan.redis.data.list;

import org.jspecify.annotations.NullMarked;

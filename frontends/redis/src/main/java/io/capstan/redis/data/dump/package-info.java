/// `DUMP` and `RESTORE`.
@NullMarked
package io.capstan.redis.data.dump;

import org.jspecify.annotations.NullMarked;

/// The forms in which Redis saves values, and which `DUMP` and `RESTORE` exchange.
@NullMarked
package io.capstan.redis.rdb;

import org.jspecify.annotations.NullMarked;

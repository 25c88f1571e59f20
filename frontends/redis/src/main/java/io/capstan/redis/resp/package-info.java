/// RESP 2 and 3: the replies of Redis, and the bytes of requests and replies.
@NullMarked
package io.capstan.redis.resp;

import org.jspecify.annotations.NullMarked;

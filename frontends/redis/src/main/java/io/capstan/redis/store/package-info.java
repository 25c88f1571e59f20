/// How one numbered database lies in the rows of its shard. Start with
/// [io.capstan.redis.store.Database]; `frontends/design/redis.md` has the layout.
@NullMarked
package io.capstan.redis.store;

import org.jspecify.annotations.NullMarked;

/// The reading side of change feeds, for clients and nodes alike: the cursor, the options, and the
/// follower that keeps a long poll at every shard. `database/design/feeds.md` has the protocol.
@NullMarked
package io.capstan.core.feed;

import org.jspecify.annotations.NullMarked;

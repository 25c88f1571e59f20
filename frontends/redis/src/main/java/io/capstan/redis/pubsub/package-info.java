/// The subscribers of one node, and how messages from all databases reach them.
@NullMarked
package io.capstan.redis.pubsub;

import org.jspecify.annotations.NullMarked;

/// A node's way to topics, groups and transactions, and its background work.
@NullMarked
package io.capstan.kafka.store;

import org.jspecify.annotations.NullMarked;

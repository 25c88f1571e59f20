/// Consistent hashing: chooses the nodes of a shard when it is created and when nodes join or
/// leave.
@NullMarked
package io.capstan.placement.ring;

import org.jspecify.annotations.NullMarked;

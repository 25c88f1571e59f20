/// The steps by which the members of a shard change if it has no leader to decide them.
@NullMarked
package io.capstan.kernel.members;

import org.jspecify.annotations.NullMarked;

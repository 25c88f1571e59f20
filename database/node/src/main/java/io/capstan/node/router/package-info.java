/// Sends requests to the shard and replica that can answer them, and returns the outcomes to their
/// origins.
@NullMarked
package io.capstan.node.router;

import org.jspecify.annotations.NullMarked;

/// A small deterministic cluster for tests of whole nodes: disk and store in memory, a network that
/// takes a millisecond, and one clock.
@NullMarked
package io.capstan.node.harness;

import org.jspecify.annotations.NullMarked;

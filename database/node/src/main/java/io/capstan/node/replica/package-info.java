/// The replicas of a node: created, opened, filled from snapshots and closed as the catalog says.
/// Also the writers of the shared log and store that make their records and state durable.
@NullMarked
package io.capstan.node.replica;

import org.jspecify.annotations.NullMarked;

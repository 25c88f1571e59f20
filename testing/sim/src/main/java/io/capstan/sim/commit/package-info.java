/// Runs one commit over three shards with the protocols of the textbooks and with Capstan's own
/// three-phase commit, under the same faults. `capstan tour --commit` prints what happens.
///
/// Nothing is replicated here, as in the textbooks: the coordinator and each shard are one process.
/// The textbook forms exist only in this package.
///
/// Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems (1987),
/// chapter 7; Skeen, Nonblocking Commit Protocols (1981).
@NullMarked
package io.capstan.sim.commit;

import org.jspecify.annotations.NullMarked;

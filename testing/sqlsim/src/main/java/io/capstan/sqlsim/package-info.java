/// Runs SQL in the simulator: `capstan sim raft --workload sql`. Start with
/// [io.capstan.sqlsim.SqlLoad].
///
/// The engine, its store, the client and the jobs for backups are the real ones. They block, so
/// each piece of work has a thread, but only one thread runs at a time and the seed decides which.
@NullMarked
package io.capstan.sqlsim;

import org.jspecify.annotations.NullMarked;

/// What a replica does for transactions outside its log: row locks, and queues of requests that
/// wait for a prepared transaction. It works the same for every protocol with a leader.
///
/// All of it is in memory and only saves work. If it is lost, commits fail their checks in
/// [io.capstan.storage.shard.TransactionStateMachine]; no guarantee breaks.
@NullMarked
package io.capstan.transaction.participant;

import org.jspecify.annotations.NullMarked;

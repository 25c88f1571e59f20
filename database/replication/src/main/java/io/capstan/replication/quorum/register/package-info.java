/// Rows of a table with `conditional=on`: each is a register with a consensus of its own.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [RegisterCoordinator], [RegisterOperation] | one request on one register, over one or more ballots | Rystsov 2018 |
/// | [RegisterReads] | linearizable reads of several registers | |
/// | [Proposer] | one ballot: prepare, then accept | Lamport 2001 |
/// | [RegisterUpdate], [ProposedValue], [ResultCache] | the next value, and the stored results | Rystsov 2018 |
/// | [Acceptor], [PromisedBallots] | the replica's side of a ballot | Lamport 2001 |
@NullMarked
package io.capstan.replication.quorum.register;

import org.jspecify.annotations.NullMarked;

/// Coordinating a write: it is acknowledged once W of N replicas hold it durably.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [WriteCoordinator], [PendingWrite] | one write on its way to its replicas | Dynamo 4.5 |
/// | [TimestampQuery] | what a linearizable write must be later than | Lynch and Shvartsman 1997 |
/// | [SpareSelector] | which spares hold a write while replicas are away | Dynamo 4.6 |
/// | [WriteRefusals] | why a write is refused | |
@NullMarked
package io.capstan.replication.quorum.write;

import org.jspecify.annotations.NullMarked;

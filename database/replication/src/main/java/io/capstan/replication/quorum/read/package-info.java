/// Coordinating a read: it is answered from R of N replicas that together prove its level.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [ReadCoordinator], [PendingRead] | one read: digests, speculation, merging | Dynamo 4.5 |
/// | [LocalReader] | the replica's own rows, for itself and for others | |
/// | [LevelVerifier] | whether the answers prove the level | Terry 1994 |
/// | [ReadRepair] | replicas that answered with older rows get the newest before the client does | |
/// | [LatencyEstimate] | when a slow replica is passed over | |
/// | [ReadRefusals] | why a read is refused | |
@NullMarked
package io.capstan.replication.quorum.read;

import org.jspecify.annotations.NullMarked;

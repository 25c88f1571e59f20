/// What the protocols without a leader share: their replicas accept writes in any order, and merge
/// the versions of a row.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [ReplicaState], [LocalLog] | what all parts of a replica know | |
/// | [WriteChecks] | why a write is refused | |
/// | [MutationHeader] | the versions that a write makes | |
/// | [SiblingWrites], [SiblingReplacement] | writes to rows that keep concurrent values | Preguiça 2010 |
/// | [CrdtWrites], [ReplicaProgress] | updates of CRDTs, and what their rows may forget | |
/// | [ReadPage] | rows that were read, and their digest | Dynamo 4.5 |
/// | [MerkleTree], [RowDifferences] | comparing the rows of two replicas | Dynamo 4.7 |
/// | [DescriptorUpdates] | changing the members in the system table | |
@NullMarked
package io.capstan.replication.merge;

import org.jspecify.annotations.NullMarked;

/// What the replicas of a shard send each other, and the values in those messages.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [QuorumMessage], [QuorumCodec] | the messages, and their bytes | |
/// | [Watermark] | up to which time a coordinator has announced its mutations | |
/// | [ReplicaFrontier] | what a replica can prove of its own state | Terry 1994 |
/// | [ReadPage] | one replica's answer to a query, its digest, and how answers are merged | Dynamo 4.5 |
/// | [MerkleTree] | digests over ranges of rows | Dynamo 4.7 |
@NullMarked
package io.capstan.replication.quorum.message;

import org.jspecify.annotations.NullMarked;

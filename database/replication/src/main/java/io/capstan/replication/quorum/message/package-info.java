/// What the replicas of a shard send each other, and the values in those messages.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [QuorumMessage], [QuorumCodec] | the messages, and their bytes | |
/// | [Watermark] | up to which time a coordinator has announced its mutations | |
/// | [ReplicaFrontier] | what a replica can prove of its own state | Terry 1994 |
@NullMarked
package io.capstan.replication.quorum.message;

import org.jspecify.annotations.NullMarked;

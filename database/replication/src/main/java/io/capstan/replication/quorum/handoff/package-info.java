/// Hinted handoff: writes that a replica has missed are sent to it again.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [CoordinatorHints] | a coordinator resends its own mutations until each member holds them | Dynamo 4.6 |
/// | [SpareReplica], [HintLog], [HintReplay] | a spare stores writes for replicas that are away | Dynamo 4.6 |
@NullMarked
package io.capstan.replication.quorum.handoff;

import org.jspecify.annotations.NullMarked;

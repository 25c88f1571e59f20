package io.capstan.kernel.protocol;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;

/// The refusal of a transfer that its sender must tell from the others, which have the same code.
public final class LeadershipRefusals {
    private LeadershipRefusals() {}

    /// The answer to a repeated transfer. Released clients expect it, and know no other code.
    public static Refusal alreadyLeader(ReplicaId target, ShardId shard) {
        return new Refusal(
                        ErrorCode.TRANSFER_REFUSED, target + " leads shard " + shard + " already")
                .because(Refusal.Reason.ALREADY_LEADER, target.toString());
    }
}

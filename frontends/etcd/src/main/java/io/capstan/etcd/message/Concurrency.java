package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// The messages of the services `v3lockpb.Lock` and `v3electionpb.Election`.
public interface Concurrency {
    record LockRequest(Bytes name, long lease) {}

    record LockResponse(@Nullable Header header, Bytes key) {}

    record UnlockRequest(Bytes key) {}

    record LeaderKey(Bytes name, Bytes key, long rev, long lease) {}

    record CampaignRequest(Bytes name, long lease, Bytes value) {}

    record CampaignResponse(@Nullable Header header, @Nullable LeaderKey leader) {}

    record LeaderRequest(Bytes name) {}

    record LeaderResponse(@Nullable Header header, @Nullable KeyValue kv) {}

    record ResignRequest(@Nullable LeaderKey leader) {}

    record ProclaimRequest(@Nullable LeaderKey leader, Bytes value) {}
}

package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of the service `etcdserverpb.Lease`. Times are in seconds.
public interface Lease {
    /// A request to revoke or to renew, and an element of the list.
    record Id(@Field(name = "ID") long id) {}

    record GrantRequest(@Field(name = "TTL") long ttl, @Field(name = "ID") long id) {}

    /// The answer to a grant or a renewal.
    record Granted(
            @Nullable Header header, @Field(name = "ID") long id, @Field(name = "TTL") long ttl) {}

    record TimeToLiveRequest(@Field(name = "ID") long id, boolean keys) {}

    record TimeToLiveResponse(
            @Nullable Header header,
            @Field(name = "ID") long id,
            @Field(name = "TTL") long ttl,
            @Field(name = "grantedTTL") long grantedTtl,
            List<Bytes> keys) {}

    record LeasesResponse(@Nullable Header header, List<Id> leases) {}
}

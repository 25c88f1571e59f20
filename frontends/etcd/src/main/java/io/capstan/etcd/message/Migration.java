package io.capstan.etcd.message;

import java.util.List;

/// The messages of Capstan's own service `capstan.Migration`, with which `capstan migrate etcd`
/// writes keys with the revisions that they have in their source.
public interface Migration {
    /// One step. The first has the number 1, and a repeated step has no effect.
    ///
    /// @param migration distinguishes this migration from an earlier one that was abandoned
    /// @param kvs keys or changes; a version of 0 is a deletion
    /// @param revision if not 0, the keyspace now equals the source at this revision
    /// @param compacted if not 0, the history begins here
    /// @param last opens the keyspace for clients
    record ImportRequest(
            long migration,
            long step,
            List<KeyValue> kvs,
            List<Lease.GrantRequest> leases,
            long revision,
            long compacted,
            boolean last) {}
}

package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.math.BigInteger;
import java.util.List;
import java.util.NavigableMap;

/// The replicas of one multi-primary keyspace as the owners of the shares of bounded counters. Keys
/// are the stored ones. Every method can throw [KvException].
public interface KvOwners {
    /// The first four bytes of its `account` are the [Members#history].
    record Owner(Bytes account, String node, ReplicaId replica) {}

    /// The owners of all shards.
    ///
    /// @param byShard by the first key of each
    /// @param history differs after a restore or a recovery
    /// @param lost an account for each replica in the cluster that has left without handing over
    ///   its writes
    record Members(NavigableMap<Bytes, List<Owner>> byShard, Bytes history, List<Bytes> lost) {
        public List<Owner> of(Bytes key) {
            return byShard.floorEntry(key).getValue();
        }
    }

    /// A row, and an owner that has all its cells.
    record Answer(Cells row, Owner owner) {}

    /// As they were a moment ago, or when the node was cut off.
    Members recent();

    Members newest();

    /// Asks the nearest replica that has this node's writes.
    Answer read(Bytes key);

    /// See [Debit]. False if the owner has refused it, which an earlier attempt may not have.
    boolean debit(Bytes key, Owner owner, Cell amount, BigInteger limit);
}

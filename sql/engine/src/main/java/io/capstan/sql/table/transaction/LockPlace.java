package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import java.util.ArrayList;
import java.util.List;

/// The shards that have the keys of a table lock, each named by what its keys begin with.
record LockPlace(String keyspace, List<Bytes> prefixes) {
    static LockPlace ofFirstShard(String keyspace) {
        return new LockPlace(keyspace, List.of(Bytes.EMPTY));
    }

    static LockPlace ofShards(String keyspace, List<Bytes> starts) {
        return new LockPlace(
                keyspace,
                starts.stream()
                        .map(start -> start.isEmpty() ? start : VersionCopy.key(Bytes.EMPTY, start))
                        .toList());
    }

    List<Bytes> keys(int oid, int number) {
        Bytes key = StorageKeys.tableLock(oid, number);
        List<Bytes> keys = new ArrayList<>(prefixes.size());
        for (Bytes prefix : prefixes) keys.add(prefix.isEmpty() ? key : prefix.concat(key));
        return keys;
    }
}

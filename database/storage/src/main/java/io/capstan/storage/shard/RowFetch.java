package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.List;
import java.util.function.LongSupplier;

/// Looks rows up on another thread, only so that the store has them in memory afterwards. No result
/// depends on it: whoever reads them then waits for the disk if that is still necessary.
record RowFetch(KvStore.Snapshot snapshot, Bytes versions, List<Bytes> routingKeys)
        implements Readers.Job {
    @Override
    public int maxExamined() {
        return routingKeys.size();
    }

    @Override
    public boolean waitsForDisk() {
        return true;
    }

    @Override
    public Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos) {
        try (snapshot) {
            for (Bytes key : routingKeys)
                try (KvStore.Cursor newest =
                        snapshot.scanVersions(
                                StoreKeys.version(versions, key, HybridTime.MAX),
                                StoreKeys.afterVersions(versions, key))) {
                    newest.next();
                }
        } catch (RuntimeException _) {
            // A broken store fails again on the loop, which knows what to do.
        }
        return Result.WRITTEN;
    }
}

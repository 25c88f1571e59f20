package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// A request of a replica for data from its own log or state.
public sealed interface FetchRequest {
    /// The index that the state must have reached.
    default long notBefore() {
        return 0;
    }

    /// The entries from index `from` until `until` (exclusive): at most `maxBytes` of them by
    /// weight, but at least one.
    record Entries(long from, long until, int maxBytes) implements FetchRequest {}

    /// The chunk `number` of a snapshot of the state. Chunk 0 opens a new snapshot of the newest
    /// applied state; later chunks name the snapshot by its index. If the host has closed an idle
    /// snapshot, the answer is [FetchResult.Missing] and the transfer starts again with chunk 0.
    record Chunk(long index, int number) implements FetchRequest {}

    /// Is answered once no chunk of an incoming snapshot waits for the store.
    record StoredChunks() implements FetchRequest {}

    /// The versioned rows that a query names, including deleted ones, from a state at or after the
    /// index `notBefore` of the replica's own log.
    record Rows(Query query, long notBefore) implements FetchRequest {}

    /// The weights of these rows of cells in such a state. They cost the same for rows of any size.
    record RowWeights(List<Bytes> keys, long notBefore) implements FetchRequest {}

    /// The rows of a scan, from such a state, without the deleted ones that all `readers` know to
    /// be deleted. `limit` counts rows that have a value at the time `now`.
    ///
    /// `readers`: the mutations that each of the other replicas holds whose rows are merged with
    /// these.
    record LiveRows(Query.Scan scan, long notBefore, HybridTime now, List<DotSet> readers)
            implements FetchRequest {
        public LiveRows {
            readers = List.copyOf(readers);
        }
    }

    /// The rows that these mutations wrote, in their current state: at most `maxBytes` of them by
    /// weight, but at least those of one mutation.
    record Mutations(DotSet dots, int maxBytes) implements FetchRequest {}

    /// A digest of the applied state, to compare replicas at one position.
    record Digest() implements FetchRequest {}
}

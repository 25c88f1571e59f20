package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One replica's answer to a query, and how the answers of several replicas are merged.
///
/// A page reaches as far as its replica read: if `continuation` is set, nothing is known about
/// later rows. Merged pages reach only as far as the shortest one: beyond that, a row that one
/// replica still has may be deleted on another that has not read so far.
public record ReadPage(List<VersionedRow> rows, Bytes continuation) {
    public ReadPage {
        rows = List.copyOf(rows);
    }

    /// A digest: equal for equal pages.
    public long digest() {
        long digest = 0x9e3779b97f4a7c15L;
        for (VersionedRow row : rows) {
            digest = mix(digest, hashOf(row.key()));
            for (var version : row.versions()) {
                digest = mix(digest, version.dot().hashCode());
                digest = mix(digest, version.stamp().value());
                digest = mix(digest, version.requestId().hashCode());
            }
        }
        return mix(digest, hashOf(continuation));
    }

    private static long mix(long digest, long more) {
        long mixed = (digest ^ more) * 0xbf58476d1ce4e5b9L;
        return mixed ^ (mixed >>> 29);
    }

    /// Merges the rows of all pages, as far as all of them reach.
    public static ReadPage merge(
            Query query, Partitioning partitioning, ConflictRule conflict, List<ReadPage> pages) {
        QueryOrder reach = new QueryOrder(query, partitioning);
        Bytes more = Bytes.EMPTY;
        for (ReadPage page : pages)
            if (!page.continuation.isEmpty()
                    && (more.isEmpty() || reach.compare(page.continuation, more) < 0))
                more = page.continuation;
        Map<Bytes, VersionedRow> merged = new LinkedHashMap<>();
        for (ReadPage page : pages)
            for (VersionedRow row : page.rows)
                if (more.isEmpty() || reach.covers(more, row.key()))
                    merged.merge(
                            row.key(), row, (one, other) -> CellRows.merge(conflict, one, other));
        List<VersionedRow> rows = new ArrayList<>(merged.values());
        rows.sort((one, other) -> reach.compareKeys(one.key(), other.key()));
        return new ReadPage(rows, more);
    }

    /// The rows of `whole` that this page lacks or has in another version.
    public List<VersionedRow> outdatedRows(ReadPage whole) {
        Map<Bytes, VersionedRow> ours = new LinkedHashMap<>();
        for (VersionedRow row : rows) ours.put(row.key(), row);
        return whole.rows.stream().filter(row -> !row.equals(ours.get(row.key()))).toList();
    }

    /// The order of a query's rows, and the meaning of `continuation` in it: for a get the first
    /// key that was not read, for a scan the last routing key that was.
    private record QueryOrder(Query query, Partitioning partitioning) {
        int compare(Bytes one, Bytes other) {
            if (query instanceof Query.Slice slice) return slice.compare(one, other);
            if (query instanceof Query.Get get)
                return Integer.compare(get.keys().indexOf(one), get.keys().indexOf(other));
            return one.compareTo(other);
        }

        int compareKeys(Bytes one, Bytes other) {
            if (query instanceof Query.Get || query instanceof Query.Slice)
                return compare(one, other);
            return partitioning.routingKey(one).compareTo(partitioning.routingKey(other));
        }

        boolean covers(Bytes more, Bytes key) {
            if (query instanceof Query.Get) return compare(key, more) < 0;
            if (query instanceof Query.Slice) return compare(key, more) <= 0;
            return partitioning.routingKey(key).compareTo(more) <= 0;
        }
    }

    /// Replicas of all releases compare it, so it must not follow [Bytes#hashCode].
    private static int hashOf(Bytes key) {
        return Arrays.hashCode(key.toArray());
    }
}

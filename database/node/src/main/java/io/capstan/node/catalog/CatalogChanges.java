package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// The rows that lead from an earlier state of the catalog to `version`. A deleted row has no
/// value.
record CatalogChanges(long version, SortedMap<Bytes, Optional<Bytes>> rows) {

    /// A catalog with fewer rows is always read and written whole, which takes one page.
    static final int LARGE_CATALOG = 512;

    static CatalogChanges of(
            long version, Collection<Bytes> keys, Function<Bytes, Optional<Bytes>> value) {
        SortedMap<Bytes, Optional<Bytes>> rows = new TreeMap<>();
        for (Bytes key : keys) rows.put(key, value.apply(key));
        return new CatalogChanges(version, rows);
    }

    Bytes encode() {
        WireWriter out = new WireWriter();
        out.i64(version).varint(rows.size());
        rows.forEach((key, value) -> {
            out.bytes(key).bool(value.isPresent());
            value.ifPresent(out::bytes);
        });
        return out.bytes();
    }

    static CatalogChanges decode(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        long version = in.i64();
        SortedMap<Bytes, Optional<Bytes>> rows = new TreeMap<>();
        for (int left = in.count(); left > 0; left--)
            rows.put(in.bytes().compact(), in.bool() ? Optional.of(in.bytes()) : Optional.empty());
        in.requireEnd();
        return new CatalogChanges(version, rows);
    }
}

package io.capstan.cql.schema;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.store.Murmur3;
import io.capstan.cql.type.OrderedBytes;
import java.util.ArrayList;
import java.util.List;

/// The keys of rows. A partition key has Cassandra's form, so that drivers compute the same token.
public final class Keys {
    private static final int MAX_PART_BYTES = 0xFFFF;

    private Keys() {}

    public static Bytes partition(List<Bytes> values) {
        for (Bytes value : values)
            check(
                    value.length() <= MAX_PART_BYTES,
                    "Key length of {} is longer than maximum of {}",
                    value.length(),
                    MAX_PART_BYTES);
        if (values.size() == 1) return values.getFirst();
        var out = new BodyWriter();
        for (Bytes value : values) out.shortBytes(value).int8(0);
        return out.toBytes();
    }

    public static Bytes partitionValue(Table table, Bytes key, int position) {
        if (table.partitionKey().size() == 1) return key;
        var in = new BodyReader(key, ErrorKind.PROTOCOL, "partition key");
        for (int i = 0; i < position; i++) in.raw(in.int16() + 1);
        return in.shortBytes();
    }

    public static long token(Bytes partitionKey) {
        return Murmur3.token(partitionKey);
    }

    /// The encodings of the values of these clustering columns, one after the other.
    public static Bytes clustering(List<Column> columns, List<Bytes> values) {
        var out = new BodyWriter(32);
        for (int i = 0; i < values.size(); i++)
            OrderedBytes.write(
                    out, columns.get(i).type(), values.get(i), columns.get(i).descending());
        return out.toBytes();
    }

    public static List<Bytes> clusteringValues(Table table, Bytes key) {
        var in = new OrderedBytes(key);
        var values = new ArrayList<Bytes>();
        for (Column column : table.clustering())
            values.add(in.read(column.type(), column.descending()));
        return values;
    }
}

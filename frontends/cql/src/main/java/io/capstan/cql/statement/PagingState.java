package io.capstan.cql.statement;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.store.RowQuery;

/// Where a `SELECT` goes on, and how many rows it has returned: in all, and of that partition. Any
/// node can continue from it.
record PagingState(RowQuery.Position after, int rows, int rowsOfPartition) {
    private static final int FORMAT_VERSION = 1;

    Bytes encode() {
        return new BodyWriter()
                .int8(FORMAT_VERSION)
                .value(after.partitionKey())
                .value(after.clustering())
                .int32(rows)
                .int32(rowsOfPartition)
                .toBytes();
    }

    static PagingState decode(Bytes encoded) {
        var in = new BodyReader(encoded, ErrorKind.PROTOCOL, "paging state");
        if (in.int8() == FORMAT_VERSION) {
            var state =
                    new PagingState(
                            new RowQuery.Position(in.raw(in.int32()), in.value()),
                            in.int32(),
                            in.int32());
            if (in.remaining() == 0 && state.rows >= 0 && state.rowsOfPartition >= 0) return state;
        }
        throw CqlException.protocol("Invalid value for the paging state");
    }
}

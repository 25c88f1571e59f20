package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.StatisticsRequest;
import io.capstan.core.request.AdminOperation.StatisticsRequest.ReadSize;
import io.capstan.core.request.AdminOperation.StatisticsRequest.ReadStatistics;
import java.util.Optional;

/// Encodes the requests for statistics.
public enum StatisticsRequestCodec implements Codec<StatisticsRequest> {
    INSTANCE;

    private static final int READ_STATISTICS = 1;
    private static final int READ_SIZE = 2;

    private static final Codec<TableId> TABLE =
            Codec.of((table, out) -> out.i64(table.value()), in -> new TableId(in.i64()));

    private static final Codec<Optional<TableId>> SOME_TABLE = Codec.optional(TABLE);

    @Override
    public void write(StatisticsRequest value, WireWriter out) {
        switch (value) {
            case ReadStatistics read -> {
                SOME_TABLE.write(read.table(), out.u8(READ_STATISTICS));
                out.bool(read.withKeys()).i64(read.after().value());
            }
            case ReadSize size -> {
                TABLE.write(size.table(), out.u8(READ_SIZE));
                ListCodec.write(size.ranges(), TransactionCodecs.RANGE, out);
            }
        }
    }

    @Override
    public StatisticsRequest read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case READ_STATISTICS ->
                    new ReadStatistics(SOME_TABLE.read(in), in.bool(), new NodeId(in.i64()));
            case READ_SIZE ->
                    new ReadSize(TABLE.read(in), ListCodec.read(in, TransactionCodecs.RANGE));
            default ->
                    throw new MalformedDataException(
                            "unknown kind of request for statistics: " + kind);
        };
    }
}

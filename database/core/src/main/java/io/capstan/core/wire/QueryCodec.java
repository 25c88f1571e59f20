package io.capstan.core.wire;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Query;
import io.capstan.core.request.TransactionQuery;

/// Encodes queries.
public enum QueryCodec implements Codec<Query> {
    INSTANCE;

    private static final int GET = 1;
    private static final int SCAN = 2;
    private static final int DIGEST = 3;
    private static final int TRANSACTION = 4;
    private static final int FEED = 5;
    private static final int PROGRAM = 6;
    private static final int SLICE = 7;

    @Override
    public void write(Query value, WireWriter out) {
        switch (value) {
            case TransactionQuery query ->
                    TransactionQueryCodec.INSTANCE.write(query, out.u8(TRANSACTION));
            case FeedPoll poll -> FeedCodecs.POLL.write(poll, out.u8(FEED));
            case Query.Program program -> {
                ProgramCallCodec.INSTANCE.write(program.call(), out.u8(PROGRAM));
                out.varint(program.waitMillis());
            }
            case Query.Get get -> {
                out.u8(GET);
                ListCodec.write(get.keys(), BytesCodec.INSTANCE, out);
            }
            case Query.Scan scan ->
                    out.u8(SCAN)
                            .bytes(scan.from())
                            .bytes(scan.until())
                            .varint(scan.limit())
                            .bytes(scan.after());
            case Query.Slice slice ->
                    out.u8(SLICE)
                            .bytes(slice.head())
                            .bytes(slice.from())
                            .bytes(slice.until())
                            .varint(slice.limit())
                            .bool(slice.descending());
            case Query.Digest digest -> {
                out.u8(DIGEST).i64(digest.replica().value());
                HybridTimeCodec.INSTANCE.write(digest.at(), out);
                out.bytes(digest.after()).varint(digest.limit());
            }
        }
    }

    @Override
    public Query read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case GET -> new Query.Get(ListCodec.read(in, BytesCodec.INSTANCE));
            case SCAN -> new Query.Scan(in.bytes(), in.bytes(), in.varintAsInt(), in.bytes());
            case SLICE ->
                    new Query.Slice(
                            in.bytes(), in.bytes(), in.bytes(), in.varintAsInt(), in.bool());
            case DIGEST ->
                    new Query.Digest(
                            new ReplicaId(in.i64()),
                            HybridTimeCodec.INSTANCE.read(in),
                            in.bytes(),
                            in.varintAsInt());
            case TRANSACTION -> TransactionQueryCodec.INSTANCE.read(in);
            case PROGRAM -> new Query.Program(ProgramCallCodec.INSTANCE.read(in), in.varintAsInt());
            case FEED -> FeedCodecs.POLL.read(in);
            default -> throw new MalformedDataException("unknown kind of query: " + kind);
        };
    }
}

package io.capstan.replication.raft;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessageCodec;

/// Encodes Raft's messages: a kind, the sender's term, then the fields of that kind in order. A
/// number never changes its meaning.
enum RaftCodec implements Codec<RaftMessage> {
    INSTANCE;

    private static final int PRE_VOTE_REQUEST = 1;
    private static final int PRE_VOTE_RESPONSE = 2;
    private static final int VOTE_REQUEST = 3;
    private static final int VOTE_RESPONSE = 4;

    @Override
    public void write(RaftMessage value, WireWriter out) {
        switch (value) {
            case RaftMessage.PreVoteRequest m ->
                    begin(out, PRE_VOTE_REQUEST, m).varint(m.lastIndex()).varint(m.lastTerm());
            case RaftMessage.PreVoteResponse m ->
                    begin(out, PRE_VOTE_RESPONSE, m).varint(m.askedTerm()).bool(m.granted());
            case RaftMessage.VoteRequest m ->
                    begin(out, VOTE_REQUEST, m)
                            .varint(m.lastIndex())
                            .varint(m.lastTerm())
                            .bool(m.transfer());
            case RaftMessage.VoteResponse m -> begin(out, VOTE_RESPONSE, m).bool(m.granted());
            case LogMessage shared -> LogMessageCodec.write(shared, out);
        }
    }

    private static WireWriter begin(WireWriter out, int kind, RaftMessage message) {
        return out.u8(kind).varint(message.term());
    }

    @Override
    public RaftMessage read(WireReader in) {
        int kind = in.u8();
        long term = in.varint();
        return switch (kind) {
            case PRE_VOTE_REQUEST -> new RaftMessage.PreVoteRequest(term, in.varint(), in.varint());
            case PRE_VOTE_RESPONSE -> new RaftMessage.PreVoteResponse(term, in.varint(), in.bool());
            case VOTE_REQUEST ->
                    new RaftMessage.VoteRequest(term, in.varint(), in.varint(), in.bool());
            case VOTE_RESPONSE -> new RaftMessage.VoteResponse(term, in.bool());
            default -> (RaftMessage) LogMessageCodec.read(kind, term, in, RaftMessages.INSTANCE);
        };
    }
}

package io.capstan.replication.raft;

import static io.capstan.replication.log.LogMessageCodec.begin;

import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessageCodec;
import io.capstan.replication.log.TermMessage;

/// Encodes Raft's messages: a kind, the sender's term, then the fields of that kind in order. A
/// number never changes its meaning.
enum RaftCodec implements Codec<TermMessage> {
    INSTANCE;

    private static final int PRE_VOTE_REQUEST = 1;
    private static final int PRE_VOTE_RESPONSE = 2;
    private static final int VOTE_REQUEST = 3;
    private static final int VOTE_RESPONSE = 4;
    private static final int REFILL_REQUEST = 32;
    private static final int REFILL_TARGET = 33;
    private static final int RESET_REQUEST = 34;
    private static final int RESET_RESPONSE = 35;

    @Override
    public void write(TermMessage value, WireWriter out) {
        if (value instanceof LogMessage shared) LogMessageCodec.write(shared, out);
        else writeOwn((RaftMessage) value, out);
    }

    private static void writeOwn(RaftMessage value, WireWriter out) {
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
            case RaftMessage.RefillRequest m ->
                    begin(out, REFILL_REQUEST, m).i64(m.nonce()).varint(m.verified());
            case RaftMessage.RefillTarget m ->
                    begin(out, REFILL_TARGET, m).i64(m.nonce()).varint(m.lastIndex());
            case RaftMessage.ResetRequest m ->
                    begin(out, RESET_REQUEST, m)
                            .i64(m.round())
                            .bool(m.binding())
                            .varint(m.membersTerm())
                            .varint(m.membersEpoch());
            case RaftMessage.ResetResponse m ->
                    begin(out, RESET_RESPONSE, m)
                            .i64(m.round())
                            .bool(m.granted())
                            .bool(m.lostRows())
                            .i64(m.quietSince().value());
        }
    }

    @Override
    public TermMessage read(WireReader in) {
        int kind = in.u8();
        long term = in.varint();
        return switch (kind) {
            case PRE_VOTE_REQUEST -> new RaftMessage.PreVoteRequest(term, in.varint(), in.varint());
            case PRE_VOTE_RESPONSE -> new RaftMessage.PreVoteResponse(term, in.varint(), in.bool());
            case VOTE_REQUEST ->
                    new RaftMessage.VoteRequest(term, in.varint(), in.varint(), in.bool());
            case VOTE_RESPONSE -> new RaftMessage.VoteResponse(term, in.bool());
            case REFILL_REQUEST -> new RaftMessage.RefillRequest(term, in.i64(), in.varint());
            case REFILL_TARGET -> new RaftMessage.RefillTarget(term, in.i64(), in.varint());
            case RESET_REQUEST ->
                    new RaftMessage.ResetRequest(
                            term, in.i64(), in.bool(), in.varint(), in.varint());
            case RESET_RESPONSE ->
                    new RaftMessage.ResetResponse(
                            term, in.i64(), in.bool(), in.bool(), new HybridTime(in.i64()));
            default -> LogMessageCodec.read(kind, term, in);
        };
    }
}

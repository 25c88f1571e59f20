package io.capstan.replication.primarybackup;

import static io.capstan.replication.log.LogMessageCodec.begin;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessageCodec;
import io.capstan.replication.log.TermMessage;

/// Encodes a kind, the sender's epoch, then the fields of that kind in order. A number never
/// changes its meaning.
enum PrimaryBackupCodec implements Codec<TermMessage> {
    INSTANCE;

    private static final int LOG_END_REQUEST = 32;
    private static final int LOG_END_RESPONSE = 33;
    private static final int ROW_REQUEST = 34;
    private static final int ROW_RESPONSE = 35;
    private static final int DIVERGED = 36;
    private static final int LEAVING = 37;

    @Override
    public void write(TermMessage value, WireWriter out) {
        if (value instanceof LogMessage shared) LogMessageCodec.write(shared, out);
        else writeOwn((PrimaryBackupMessage) value, out);
    }

    private static void writeOwn(PrimaryBackupMessage value, WireWriter out) {
        switch (value) {
            case PrimaryBackupMessage.LogEndRequest m -> begin(out, LOG_END_REQUEST, m);
            case PrimaryBackupMessage.LogEndResponse m ->
                    begin(out, LOG_END_RESPONSE, m)
                            .varint(m.lastIndex())
                            .varint(m.lastTerm())
                            .bool(m.hasPrimary());
            case PrimaryBackupMessage.RowRequest m -> begin(out, ROW_REQUEST, m);
            case PrimaryBackupMessage.RowResponse m -> begin(out, ROW_RESPONSE, m).bytes(m.row());
            case PrimaryBackupMessage.Diverged m -> begin(out, DIVERGED, m).varint(m.commit());
            case PrimaryBackupMessage.Leaving m -> begin(out, LEAVING, m);
        }
    }

    @Override
    public TermMessage read(WireReader in) {
        int kind = in.u8();
        long term = in.varint();
        return switch (kind) {
            case LOG_END_REQUEST -> new PrimaryBackupMessage.LogEndRequest(term);
            case LOG_END_RESPONSE ->
                    new PrimaryBackupMessage.LogEndResponse(
                            term, in.varint(), in.varint(), in.bool());
            case ROW_REQUEST -> new PrimaryBackupMessage.RowRequest(term);
            case ROW_RESPONSE ->
                    new PrimaryBackupMessage.RowResponse(
                            term, EpochRow.decode(in.bytes()).encode());
            case DIVERGED -> new PrimaryBackupMessage.Diverged(term, in.varint());
            case LEAVING -> new PrimaryBackupMessage.Leaving(term);
            default -> LogMessageCodec.read(kind, term, in);
        };
    }
}

package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes a key with its versions, ascending by dot.
public enum VersionedRowCodec implements Codec<VersionedRow> {
    INSTANCE;

    private static final int DELETED = 0;
    private static final int PRESENT = 1;
    private static final int EXPIRING = 2;

    /// Added to the kind of a version that stores request results.
    private static final int REGISTER = 16;

    @Override
    public void write(VersionedRow value, WireWriter out) {
        out.bytes(value.key()).varint(value.versions().size());
        for (RowVersion version : value.versions()) write(version, out);
    }

    @Override
    public VersionedRow read(WireReader in) {
        Bytes key = in.bytes();
        int count = in.count();
        if (count == 0) throw new MalformedDataException("a row has no versions");
        List<RowVersion> versions = new ArrayList<>(Math.min(count, 8));
        for (int i = 0; i < count; i++) {
            RowVersion version = version(in);
            if (i > 0 && versions.getLast().dot().compareTo(version.dot()) >= 0)
                throw new MalformedDataException(
                        "the versions of a row are not in ascending order");
            versions.add(version);
        }
        return new VersionedRow(key, versions);
    }

    private static void write(RowVersion version, WireWriter out) {
        DotCodec.INSTANCE.write(version.dot(), out);
        HybridTimeCodec.INSTANCE.write(version.stamp(), out);
        RequestIdCodec.INSTANCE.write(version.requestId(), out);
        HybridTimeCodec.INSTANCE.write(version.coordinatorTime(), out);
        VectorClockCodec.INSTANCE.write(version.past(), out);
        boolean expires = !version.expiry().equals(HybridTime.ZERO);
        int kind = version.value().isEmpty() ? DELETED : expires ? EXPIRING : PRESENT;
        boolean register = !version.resultCache().isEmpty();
        out.u8(register ? kind + REGISTER : kind);
        if (register) out.bytes(version.resultCache());
        if (kind == EXPIRING) HybridTimeCodec.INSTANCE.write(version.expiry(), out);
        version.value().ifPresent(out::bytes);
    }

    private static RowVersion version(WireReader in) {
        var dot = DotCodec.INSTANCE.read(in);
        var stamp = HybridTimeCodec.INSTANCE.read(in);
        var writer = RequestIdCodec.INSTANCE.read(in);
        var assigned = HybridTimeCodec.INSTANCE.read(in);
        var past = VectorClockCodec.INSTANCE.read(in);
        if (past.count(dot.writer()) >= dot.number())
            throw new MalformedDataException("the past of a version contains the version itself");
        int stored = in.u8();
        Bytes ledger = stored >= REGISTER ? in.bytes() : Bytes.EMPTY;
        if (stored >= REGISTER && ledger.isEmpty())
            throw new MalformedDataException("the stored request results are empty");
        int kind = stored >= REGISTER ? stored - REGISTER : stored;
        HybridTime expiry = HybridTime.ZERO;
        if (kind == EXPIRING) {
            expiry = HybridTimeCodec.INSTANCE.read(in);
            if (expiry.equals(HybridTime.ZERO))
                throw new MalformedDataException("the expiry of a version is 0");
        }
        Optional<Bytes> value =
                switch (kind) {
                    case DELETED -> Optional.empty();
                    case PRESENT, EXPIRING -> Optional.of(in.bytes());
                    default -> throw new MalformedDataException("unknown kind of version: " + kind);
                };
        return new RowVersion(dot, stamp, writer, assigned, past, value, expiry, ledger);
    }
}

package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyCover;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.Staging;
import io.capstan.core.wire.StagingCodecs;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvStore;
import java.util.List;

/// What a shard keeps in memory about the rows that one attempt has staged. Its size does not
/// depend on their number.
///
/// | state | other writers of its rows | readers |
/// | --- | --- | --- |
/// | open | wait | go on: it can only commit later than any of their times |
/// | sealed | wait | wait, unless they read before the seal |
/// | committed | go on | see its rows, while `Finish` moves them to the versions |
public final class StagedPart {
    private final Attempt attempt;
    final StagedRows rows;

    /// These two only save lookups: the store has the exact keys.
    final KeyCover writtenKeys;

    final KeyCover readKeys;

    /// The routing keys of the pages that it has read, and perhaps others between them.
    final KeyCover pages;

    long writes;
    Staging.Seal seal = new Staging.Seal(NumberRanges.NONE, 0);
    HybridTime sealedAt = HybridTime.ZERO;
    HybridTime committedAt = HybridTime.ZERO;

    /// The rows before this routing key have been moved.
    Bytes movedUntil = Bytes.EMPTY;

    StagedPart(Attempt attempt, Bytes section) {
        this(attempt, section, new KeyCover(), new KeyCover(), new KeyCover());
    }

    private StagedPart(
            Attempt attempt,
            Bytes section,
            KeyCover writtenKeys,
            KeyCover readKeys,
            KeyCover pages) {
        this.attempt = attempt;
        this.writtenKeys = writtenKeys;
        this.readKeys = readKeys;
        this.pages = pages;
        rows = new StagedRows(section, attempt.transaction());
    }

    public Attempt attempt() {
        return attempt;
    }

    /// The number of its writes. One that was sent twice counts twice.
    public long writes() {
        return writes;
    }

    public boolean isSealed() {
        return !sealedAt.equals(HybridTime.ZERO);
    }

    public boolean isCommitted() {
        return !committedAt.equals(HybridTime.ZERO);
    }

    /// Whether its outcome is unknown here, and its writes may get this time or an earlier one.
    boolean mayCommitBy(HybridTime time) {
        return isSealed() && !isCommitted() && !sealedAt.isAfter(time);
    }

    boolean writes(KvStore.View store, Bytes routingKey) {
        return writtenKeys.contains(routingKey) && rows.hasWrite(store, routingKey);
    }

    boolean writesIn(KvStore.View store, KeyRange routingKeys) {
        return writtenKeys.overlaps(routingKeys) && rows.hasWriteIn(store, routingKeys);
    }

    boolean hasRead(KvStore.View store, Bytes routingKey) {
        return pages.contains(routingKey)
                || (readKeys.contains(routingKey) && rows.hasRead(store, routingKey));
    }

    Bytes key() {
        return StoreKeys.transaction(attempt.transaction());
    }

    Bytes encode() {
        WireWriter out = new WireWriter();
        TransactionCodecs.ATTEMPT.write(attempt, out);
        for (KeyCover cover : List.of(writtenKeys, readKeys, pages))
            StagingCodecs.COVER.write(cover, out);
        StagingCodecs.STAGING.write(seal, out.varint(writes));
        return out.i64(sealedAt.value()).i64(committedAt.value()).bytes(movedUntil).bytes();
    }

    /// `section`: that of the staged rows.
    static StagedPart decode(Bytes stored, Bytes section) {
        WireReader in = new WireReader(stored);
        StagedPart part =
                new StagedPart(
                        TransactionCodecs.ATTEMPT.read(in),
                        section,
                        StagingCodecs.COVER.read(in),
                        StagingCodecs.COVER.read(in),
                        StagingCodecs.COVER.read(in));
        part.writes = in.varint();
        part.seal = (Staging.Seal) StagingCodecs.STAGING.read(in);
        part.sealedAt = new HybridTime(in.i64());
        part.committedAt = new HybridTime(in.i64());
        part.movedUntil = in.bytes();
        return part;
    }
}

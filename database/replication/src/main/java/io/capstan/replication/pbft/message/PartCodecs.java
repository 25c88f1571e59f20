package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Digests;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.BytesCodec;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes the parts of payloads, which a replica's hard state has too. Reading limits every number
/// and size, so that a liar can neither make a sum overflow nor fill the receiver's memory.
public final class PartCodecs {
    /// The most digests in a chain, and the most elements of other lists.
    public static final int MAX_ELEMENTS = 4096;

    private static final long MAX_NUMBER = 1L << 60;

    public static final Codec<Bytes> DIGEST =
            Codec.of(
                    (digest, out) -> out.raw(digest),
                    in -> Bytes.wrap(in.raw(Digests.BYTES).toArray()));

    public static final Codec<Chain> CHAIN =
            Codec.of(
                    (chain, out) ->
                            ListCodec.write(chain.digests(), DIGEST, out.varint(chain.first())),
                    in -> new Chain(number(in), list(in, DIGEST)));

    public static final Codec<SlotVote> VOTE =
            Codec.of(
                    (vote, out) ->
                            out.varint(vote.sequence())
                                    .varint(vote.view())
                                    .raw(vote.parent())
                                    .raw(vote.digest()),
                    in -> new SlotVote(number(in), number(in), DIGEST.read(in), DIGEST.read(in)));

    public static final Codec<Checkpoint> CHECKPOINT =
            Codec.of(
                    (at, out) ->
                            out.varint(at.sequence())
                                    .raw(at.digest())
                                    .varint(at.index())
                                    .i64(at.stamp().value())
                                    .varint(at.firstView()),
                    in ->
                            new Checkpoint(
                                    number(in),
                                    DIGEST.read(in),
                                    number(in),
                                    stamp(in),
                                    number(in)));

    public static final Codec<Batch> BATCH =
            Codec.of(PartCodecs::writeBatch, PartCodecs::readBatch);

    private PartCodecs() {}

    private static void writeBatch(Batch batch, WireWriter out) {
        out.varint(batch.sequence())
                .raw(batch.parent())
                .i64(batch.stamp().value())
                .varint(batch.firstView());
        ListCodec.write(batch.commands(), BytesCodec.INSTANCE, out);
        ListCodec.write(batch.reads(), DIGEST, out);
        writeOptional(batch.descriptor(), ShardDescriptorCodec.INSTANCE, out);
    }

    private static Batch readBatch(WireReader in) {
        int before = in.remaining();
        Batch batch =
                Batch.of(
                        number(in),
                        DIGEST.read(in),
                        stamp(in),
                        number(in),
                        list(in, BytesCodec.INSTANCE),
                        list(in, DIGEST),
                        readOptional(in, ShardDescriptorCodec.INSTANCE));
        if (Math.max(batch.weight(), before - in.remaining()) > Batch.MAX_BYTES)
            throw new MalformedDataException("a batch is too large");
        return batch;
    }

    public static <T> void writeOptional(Optional<T> value, Codec<T> codec, WireWriter out) {
        out.bool(value.isPresent());
        value.ifPresent(present -> codec.write(present, out));
    }

    public static <T> Optional<T> readOptional(WireReader in, Codec<T> codec) {
        return in.bool() ? Optional.of(codec.read(in)) : Optional.empty();
    }

    static <T> List<T> list(WireReader in, Codec<T> element) {
        int count = in.count();
        if (count > MAX_ELEMENTS)
            throw new MalformedDataException("a list has " + count + " elements");
        List<T> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) values.add(element.read(in));
        return values;
    }

    static long number(WireReader in) {
        return limited(in.varint());
    }

    private static HybridTime stamp(WireReader in) {
        return new HybridTime(limited(in.i64()));
    }

    private static long limited(long number) {
        if (number < 0 || number > MAX_NUMBER)
            throw new MalformedDataException("the number " + number + " is out of range");
        return number;
    }
}

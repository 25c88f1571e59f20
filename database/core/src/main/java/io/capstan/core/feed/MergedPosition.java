package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.DotSetCodec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// Where a reader stands in the feed of a leaderless shard. It names mutations, so every replica
/// can continue it.
///
/// | component | meaning |
/// | --- | --- |
/// | `delivered` | the last state that the reader got of each row includes these mutations |
/// | `deliveredBefore` | it once got these too, but has since met a replica that lacks them |
/// | `completeUntil` | those two include every mutation that was coordinated up to this time |
/// | `pass` | the mutations whose rows it is getting, in the order of their keys |
@Internal
public record MergedPosition(
        DotSet delivered, DotSet deliveredBefore, HybridTime completeUntil, Optional<Pass> pass) {

    /// The rows of `mutations` are delivered up to the routing key `after`. When all are, the
    /// reader has what the replica held at `time`, and is complete until `completeUntil`.
    public record Pass(DotSet mutations, Bytes after, HybridTime time, HybridTime completeUntil) {

        public Pass after(Bytes routingKey) {
            return new Pass(mutations, routingKey, time, completeUntil);
        }
    }

    /// The encoded position for a first scan, if no replica removes deletions while it is read.
    public static Bytes startWhileDeletionsStay() {
        return of(new DotSet(), HybridTime.MAX).encode();
    }

    public static MergedPosition of(DotSet delivered, HybridTime completeUntil) {
        return new MergedPosition(delivered, new DotSet(), completeUntil, Optional.empty());
    }

    /// Whether a reader that moves from one encoded position to the other may get older states of
    /// rows than it has had.
    static boolean goesBack(Bytes from, Bytes to) {
        return !from.isEmpty() && !to.isEmpty() && !decode(from).isWithin(decode(to).withPass());
    }

    public boolean isWithin(DotSet held) {
        return withPass().minus(held).isEmpty();
    }

    private DotSet withPass() {
        return pass.map(its -> union(delivered, its.mutations)).orElse(delivered);
    }

    /// The position for a replica that lacks some of its mutations. That replica may deliver older
    /// states, so the newer ones must be delivered again once it has them.
    public MergedPosition within(DotSet held) {
        DotSet lacking = delivered.minus(held);
        return new MergedPosition(
                delivered.minus(lacking),
                union(deliveredBefore, lacking),
                completeUntil,
                pass.map(its ->
                        new Pass(
                                intersection(its.mutations, held),
                                its.after,
                                HybridTime.ZERO,
                                HybridTime.ZERO)));
    }

    public MergedPosition with(Pass next) {
        return new MergedPosition(delivered, deliveredBefore, completeUntil, Optional.of(next));
    }

    public MergedPosition after(Pass complete) {
        DotSet all = union(delivered, complete.mutations);
        return new MergedPosition(
                all,
                deliveredBefore.minus(all),
                HybridTime.max(completeUntil, complete.completeUntil),
                Optional.empty());
    }

    private static DotSet union(DotSet one, DotSet other) {
        DotSet both = one.copy();
        both.addAll(other);
        return both;
    }

    public static DotSet intersection(DotSet one, DotSet other) {
        return one.minus(one.minus(other));
    }

    public Bytes encode() {
        WireWriter out = new WireWriter();
        DotSetCodec.INSTANCE.write(delivered, out);
        DotSetCodec.INSTANCE.write(deliveredBefore, out);
        HybridTimeCodec.INSTANCE.write(completeUntil, out);
        out.bool(pass.isPresent());
        pass.ifPresent(its -> {
            DotSetCodec.INSTANCE.write(its.mutations, out);
            HybridTimeCodec.INSTANCE.write(its.time, out.bytes(its.after));
            HybridTimeCodec.INSTANCE.write(its.completeUntil, out);
        });
        return out.bytes();
    }

    public static MergedPosition decode(Bytes encoded) {
        WireReader in = new WireReader(encoded);
        var position =
                new MergedPosition(
                        DotSetCodec.INSTANCE.read(in),
                        DotSetCodec.INSTANCE.read(in),
                        HybridTimeCodec.INSTANCE.read(in),
                        in.bool()
                                ? Optional.of(
                                        new Pass(
                                                DotSetCodec.INSTANCE.read(in),
                                                in.bytes(),
                                                HybridTimeCodec.INSTANCE.read(in),
                                                HybridTimeCodec.INSTANCE.read(in)))
                                : Optional.empty());
        in.requireEnd();
        return position;
    }
}

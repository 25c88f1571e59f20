package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes the value of a row `task/<id>`. It reads every form, and writes the released one, which
/// clients get.
@Internal
public enum JobCodec implements Codec<Job> {
    INSTANCE;

    private static final List<Job.State> STATES = List.of(Job.State.values());

    @Override
    public void write(Job job, WireWriter out) {
        write(job, JobNote.RELEASED_FORMAT, out);
    }

    /// The row as all nodes of a cluster at this version can read it.
    public static Bytes toStore(Job job, ClusterVersion version) {
        WireWriter out = new WireWriter();
        write(job, job.note().format(version), out);
        return out.bytes();
    }

    private static void write(Job job, int format, WireWriter out) {
        out.u8(format).u8(STATES.indexOf(job.state()));
        out.i64(job.id()).text(job.kind()).text(job.description());
        out.varint(job.shards().size());
        for (ShardId shard : job.shards()) out.i64(shard.value());
        out.bytes(job.data()).bool(job.automatic());
        out.bool(job.cancellable());
        out.varint(job.step()).varint(job.done()).varint(job.total());
        job.note().write(format, out);
        HybridTimeCodec.INSTANCE.write(job.started(), out);
        HybridTimeCodec.INSTANCE.write(job.updated(), out);
    }

    @Override
    public Job read(WireReader in) {
        int format = JobNote.readFormat(in);
        Job.State state = state(in.u8());
        return new Job(
                in.i64(),
                in.text(),
                in.text(),
                shards(in),
                in.bytes(),
                in.bool(),
                state,
                in.bool(),
                in.varintAsInt(),
                in.varint(),
                in.varint(),
                JobNote.read(format, in),
                HybridTimeCodec.INSTANCE.read(in),
                HybridTimeCodec.INSTANCE.read(in));
    }

    /// Empty for a row of a later release.
    public static Optional<Job> decodeIfKnown(Bytes row) {
        try {
            return Optional.of(INSTANCE.decode(row));
        } catch (MalformedDataException unknown) {
            return Optional.empty();
        }
    }

    private static List<ShardId> shards(WireReader in) {
        List<ShardId> shards = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) shards.add(new ShardId(in.i64()));
        return shards;
    }

    private static Job.State state(int number) {
        if (number >= STATES.size())
            throw new MalformedDataException("unknown job state: " + number);
        return STATES.get(number);
    }
}

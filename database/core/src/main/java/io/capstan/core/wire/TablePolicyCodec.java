package io.capstan.core.wire;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.Optional;

/// Encodes a table's policy, a part of its catalog row.
public enum TablePolicyCodec implements Codec<TablePolicy> {
    INSTANCE;

    private static final int QUORUM = 1;
    private static final int COMMIT_WAIT = 2;
    private static final int KEEPS_PREFIXES = 4;

    @Override
    public void write(TablePolicy value, WireWriter out) {
        out.text(value.protocolText()).varint(value.replicas()).varint(value.shards());
        PartitioningCodec.INSTANCE.write(value.partitioning(), out);
        out.varint(value.versionAge().toMillis());
        ConsistencyCodec.INSTANCE.write(value.consistency(), out);
        out.bool(value.floor().isPresent());
        value.floor().ifPresent(floor -> ConsistencyCodec.INSTANCE.write(floor, out));
        out.u8(
                (value.quorum().isPresent() ? QUORUM : 0)
                        | (value.commitWait() ? COMMIT_WAIT : 0)
                        | (value.keepsPrefixes() ? KEEPS_PREFIXES : 0));
        value.quorum().ifPresent(quorum -> QuorumPolicyCodec.INSTANCE.write(quorum, out));
    }

    @Override
    public TablePolicy read(WireReader in) {
        String replication = in.text();
        int replicas = in.varintAsInt();
        int shards = in.varintAsInt();
        if (replicas == 0 || shards == 0)
            throw new MalformedDataException(
                    "a table of " + replicas + " replicas and " + shards + " shards");
        Partitioning partitioning = PartitioningCodec.INSTANCE.read(in);
        Duration versionAge = Duration.ofMillis(in.varint());
        Consistency consistency = ConsistencyCodec.INSTANCE.read(in);
        Optional<Consistency> floor =
                in.bool() ? Optional.of(ConsistencyCodec.INSTANCE.read(in)) : Optional.empty();
        int flags = in.u8();
        if (flags > (QUORUM | COMMIT_WAIT | KEEPS_PREFIXES)
                || ((flags & KEEPS_PREFIXES) != 0 && partitioning != Partitioning.RANGE))
            throw new MalformedDataException("unknown flags of a policy: " + flags);
        Optional<QuorumPolicy> quorum =
                (flags & QUORUM) != 0
                        ? Optional.of(QuorumPolicyCodec.INSTANCE.read(in))
                        : Optional.empty();
        return new TablePolicy(
                replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                consistency,
                floor,
                quorum,
                (flags & COMMIT_WAIT) != 0,
                (flags & KEEPS_PREFIXES) != 0);
    }
}

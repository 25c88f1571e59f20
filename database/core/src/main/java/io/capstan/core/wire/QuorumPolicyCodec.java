package io.capstan.core.wire;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import java.time.Duration;

/// Encodes the part of a policy that only tables with `replication=quorum` have.
enum QuorumPolicyCodec implements Codec<QuorumPolicy> {
    INSTANCE;

    private static final int LWW = 1;
    private static final int SIBLINGS = 2;
    private static final int CRDT = 3;
    private static final int CELLS = 4;

    private static final int CONDITIONAL = 1;
    private static final int SLOPPY = 2;

    @Override
    public void write(QuorumPolicy value, WireWriter out) {
        ReplicaCountCodec.INSTANCE.write(value.readQuorum(), out);
        ReplicaCountCodec.INSTANCE.write(value.writeQuorum(), out);
        out.u8(
                switch (value.conflict()) {
                    case LWW -> LWW;
                    case SIBLINGS -> SIBLINGS;
                    case CRDT -> CRDT;
                    case CELLS -> CELLS;
                });
        out.varint(value.ttl().toMillis());
        out.u8((value.conditional() ? CONDITIONAL : 0) | (value.sloppy() ? SLOPPY : 0));
    }

    @Override
    public QuorumPolicy read(WireReader in) {
        ReplicaCount read = ReplicaCountCodec.INSTANCE.read(in);
        ReplicaCount write = ReplicaCountCodec.INSTANCE.read(in);
        ConflictRule conflict = conflict(in.u8());
        Duration ttl = Duration.ofMillis(in.varint());
        int choices = in.u8();
        if (choices > (CONDITIONAL | SLOPPY))
            throw new MalformedDataException("unknown flags of a quorum policy: " + choices);
        return new QuorumPolicy(
                read, write, conflict, ttl, (choices & CONDITIONAL) != 0, (choices & SLOPPY) != 0);
    }

    private static ConflictRule conflict(int kind) {
        return switch (kind) {
            case LWW -> ConflictRule.LWW;
            case SIBLINGS -> ConflictRule.SIBLINGS;
            case CRDT -> ConflictRule.CRDT;
            case CELLS -> ConflictRule.CELLS;
            default -> throw new MalformedDataException("unknown conflict rule: " + kind);
        };
    }
}

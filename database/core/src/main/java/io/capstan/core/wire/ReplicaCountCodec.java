package io.capstan.core.wire;

import io.capstan.core.quorum.ReplicaCount;

/// Encodes a number of replicas, either as a word or as a number.
public enum ReplicaCountCodec implements Codec<ReplicaCount> {
    INSTANCE;

    private static final int AS_TABLE = 0;
    private static final int ONE = 1;
    private static final int MAJORITY = 2;
    private static final int ALL = 3;
    private static final int NUMBER = 4;
    private static final int LOCAL_MAJORITY = 5;

    @Override
    public void write(ReplicaCount value, WireWriter out) {
        out.u8(number(value.kind()));
        if (value.kind() == ReplicaCount.Kind.NUMBER) out.varint(value.number());
    }

    @Override
    public ReplicaCount read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case AS_TABLE -> ReplicaCount.AS_TABLE;
            case ONE -> ReplicaCount.ONE;
            case MAJORITY -> ReplicaCount.MAJORITY;
            case ALL -> ReplicaCount.ALL;
            case NUMBER -> number(in.varintAsInt());
            case LOCAL_MAJORITY -> ReplicaCount.LOCAL_MAJORITY;
            default -> throw new MalformedDataException("unknown kind of replica count: " + kind);
        };
    }

    private static int number(ReplicaCount.Kind kind) {
        return switch (kind) {
            case AS_TABLE -> AS_TABLE;
            case ONE -> ONE;
            case MAJORITY -> MAJORITY;
            case ALL -> ALL;
            case NUMBER -> NUMBER;
            case LOCAL_MAJORITY -> LOCAL_MAJORITY;
        };
    }

    private static ReplicaCount number(int number) {
        if (number == 0 || number > ReplicaCount.MAX)
            throw new MalformedDataException("invalid number of replicas: " + number);
        return ReplicaCount.exactly(number);
    }
}

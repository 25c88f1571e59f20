package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// What one run of the keyspace's program does. Logs hold the numbers.
public enum Step {
    RANGE(1),
    PAGE(2),
    CHANGES(3),
    SUMMARY(4),
    HASH(5),
    TIME_TO_LIVE(6),
    LEASES(7),
    READING_TXN(8),
    READING_BATCH(9),
    PUT(32),
    DELETE(33),
    TXN(34),
    COMPACT(35),
    GRANT(36),
    RENEW(37),
    REVOKE(38),
    EXPIRE(39),
    /// Goes on with an open deletion or a compaction.
    CONTINUE(40),
    ALARM(41),
    IMPORT(42),
    /// Lets compaction remove the history before a revision.
    RELEASE(43),
    BATCH(44),
    /// Sets [State#isUpgraded], before any other work. It needs cluster version 14.
    UPGRADE(45),
    /// Takes a step of [History#archive]. It needs cluster version 15.
    ARCHIVE(46);

    private static final List<Step> ALL = List.of(values());

    private final int number;

    Step(int number) {
        this.number = number;
    }

    public boolean writes() {
        return number >= PUT.number;
    }

    /// Whether it may share a [Batch]. A range may if it names one key.
    public boolean isShort() {
        return this == PUT || this == TXN || this == RENEW || this == SUMMARY;
    }

    /// The call for a request in protobuf.
    public ProgramCall call(Bytes request) {
        return new ProgramCall(KeyspaceProgram.KIND, RowKeys.ALL, arguments(request));
    }

    public Bytes arguments(Bytes request) {
        return new WireWriter(1 + request.length()).u8(number).raw(request).take();
    }

    static Step of(Bytes arguments) {
        for (Step step : ALL) if (step.number == arguments.at(0)) return step;
        throw new MalformedDataException("unknown step " + arguments.at(0));
    }
}

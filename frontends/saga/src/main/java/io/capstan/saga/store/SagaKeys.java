package io.capstan.saga.store;

import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import java.util.HexFormat;

/// The keys of the table of sagas.
///
/// | key | value | exists |
/// | --- | --- | --- |
/// | `lease/held/RUNNER/ID` | a [Lease] | while that runner has the saga |
/// | `lease/runner/RUNNER` | nothing | while the runner may hold leases |
/// | `lease/runner/RUNNER/beat` | nothing; written every second | the same |
/// | `mark/ID/STEP` | a [StepMark] | from a database step's commit to the saga's end |
/// | `open/TIME/ID` | the owner | until the saga ends |
/// | `plan/ID` | the [SagaPlan] | until a week after that |
/// | `saga/ID` | the [SagaRecord] | the same |
/// | `started/TIME/ID` | the owner | the same |
///
/// `TIME` counts backwards, so the newest saga comes first. A restore writes rows in this order, so
/// a record appears only after its plan and its marks.
public final class SagaKeys {
    static final Bytes RUNNERS = Bytes.utf8(SagaRows.LEASES + "runner/");
    static final Bytes OPEN = Bytes.utf8("open/");
    static final Bytes STARTED = Bytes.utf8("started/");

    private SagaKeys() {}

    public static Bytes lease(long runner, String id) {
        return leasesOf(runner).concat(Bytes.utf8(id));
    }

    public static Bytes mark(String id, int step) {
        return Bytes.utf8("mark/" + id + "/" + step);
    }

    static Bytes leasesOf(long runner) {
        return Bytes.utf8(SagaRows.LEASES + "held/" + hex(runner) + "/");
    }

    static Bytes runner(long runner) {
        return RUNNERS.concat(Bytes.utf8(hex(runner)));
    }

    static Bytes beat(long runner) {
        return runner(runner).concat(Bytes.utf8("/beat"));
    }

    static long runnerOf(Bytes key) {
        return HexFormat.fromHexDigitsToLong(key.utf8(), RUNNERS.length(), RUNNERS.length() + 16);
    }

    static Bytes plan(String id) {
        return Bytes.utf8("plan/" + id);
    }

    static Bytes record(String id) {
        return Bytes.utf8("saga/" + id);
    }

    static Bytes inIndex(Bytes index, SagaRecord saga) {
        return index.concat(Bytes.utf8(hex(~saga.started().toEpochMilli()) + "/" + saga.id()));
    }

    /// For the key of a lease, or one in an index.
    static String idOf(Bytes key) {
        String text = key.utf8();
        return text.substring(text.lastIndexOf('/') + 1);
    }

    private static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}

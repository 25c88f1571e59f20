package io.capstan.node.control.copy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The data of a copy's job: who may write to the target, and where the next owner continues.
///
/// | component | meaning |
/// | --- | --- |
/// | `owner`, `leaseEnd` | every write of this [Copier] has expired by that time |
/// | `cursor` | the target has all changes before it; empty at the start |
/// | `setbacks` | how often the cursor had moved back when it was taken |
/// | `rows` | how many rows were written, for people |
record Checkpoint(long owner, HybridTime leaseEnd, Bytes cursor, long setbacks, long rows) {

    static Checkpoint of(Job job) {
        if (job.data().isEmpty()) return new Checkpoint(0, HybridTime.ZERO, Bytes.EMPTY, 0, 0);
        WireReader in = new WireReader(job.data());
        return new Checkpoint(
                in.i64(), new HybridTime(in.i64()), in.bytes(), in.varint(), in.varint());
    }

    Bytes encode() {
        return new WireWriter()
                .i64(owner)
                .i64(leaseEnd.value())
                .bytes(cursor)
                .varint(setbacks)
                .varint(rows)
                .bytes();
    }
}

package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;

/// Puts with ascending keys, which a store can take without an object for each. There is at least
/// one. It never changes, so any thread may read it.
///
/// The keys are new: no earlier put or deletion since the last deletion of their range names one.
/// So the store may write a block before the single changes that precede it.
public interface KvBlock {
    int size();

    /// About those of its keys and values.
    long bytes();

    void writeKey(int index, WireWriter out);

    void writeValue(int index, WireWriter out);

    default Bytes key(int index) {
        var out = new WireWriter(64);
        writeKey(index, out);
        return out.take();
    }

    default Bytes value(int index) {
        var out = new WireWriter(0);
        writeValue(index, out);
        return out.take();
    }
}

package io.capstan.zookeeper.call;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.function.Consumer;

/// What has happened to a node. Only those whom its ACL lets read hear of it.
///
/// @param type the number of ZooKeeper's event
public record Change(long zxid, int type, String path, Acl acl) {
    public static final int CREATED = 1;
    public static final int DELETED = 2;
    public static final int DATA_CHANGED = 3;
    public static final int CHILDREN_CHANGED = 4;

    public static final int PROGRAM = Batch.PROGRAM + 1;

    /// The changes up to the zxid `until`. They are not `complete` if some are no longer stored.
    public record Page(long until, boolean complete, Bytes encodedChanges) {
        /// Its output is empty while there are none.
        public static ProgramCall after(long zxid) {
            return ProgramCall.onPrefix(PROGRAM, Batch.PARTITION, Bytes.ofLong(zxid));
        }

        public static Page decode(Bytes output) {
            var in = new WireReader(output);
            return new Page(in.i64(), in.bool(), in.bytes());
        }

        public Bytes encode() {
            return new WireWriter().i64(until).bool(complete).bytes(encodedChanges).take();
        }

        public void forEach(Consumer<Change> action) {
            for (var in = new WireReader(encodedChanges); in.remaining() > 0; )
                action.accept(new Change(in.i64(), in.u8(), in.text(), Acl.read(in)));
        }
    }

    public void write(WireWriter out) {
        acl.write(out.i64(zxid).u8(type).text(path));
    }
}

package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Keeps the ranges that wait for the [DeletedRangeCompactor] over a restart. They are only hints,
/// so the file is not synced, and a failure stops nothing.
record GatheredRangesFile(Path folder) {
    private static final String NAME = "DELETED-RANGES";
    private static final System.Logger LOG = System.getLogger("capstan.store");

    List<KvBatch.Change.DeleteRange> read() {
        List<KvBatch.Change.DeleteRange> ranges = new ArrayList<>();
        try {
            for (var in = new WireReader(Bytes.wrap(Files.readAllBytes(folder.resolve(NAME))));
                    in.remaining() > 0; ) {
                Bytes from = in.bytes();
                Bytes until = in.bytes();
                if (from.compareTo(until) < 0)
                    ranges.add(new KvBatch.Change.DeleteRange(from, until));
            }
        } catch (IOException | MalformedDataException e) {
            LOG.log(System.Logger.Level.DEBUG, "{0} was not read: {1}", NAME, e);
        }
        return ranges;
    }

    void write(List<KvBatch.Change.DeleteRange> ranges) {
        var out = new WireWriter();
        ranges.forEach(range -> out.bytes(range.from()).bytes(range.until()));
        try {
            if (ranges.isEmpty()) Files.deleteIfExists(folder.resolve(NAME));
            else Files.write(folder.resolve(NAME), out.bytes().toArray());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "{0} was not written: {1}", NAME, e);
        }
    }
}

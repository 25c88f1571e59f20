package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The file `catalog.changes`: what has changed since the whole catalog was written.
///
/// Each record is a checksum and [CatalogChanges]. The checksum also covers that of the record
/// before it, or of the whole catalog. So reading ends at a torn record, and at one that is left
/// from an earlier catalog.
final class CatalogChangeLog {
    static final String FILE = "catalog.changes";

    /// More is never written, and so not read.
    private static final int MAX_BYTES = 64 << 20;

    private final Disk disk;
    private final long maxBytes;
    private int checksum;
    private long end;

    /// An empty log that follows this catalog. The file changes only at the first [#append].
    CatalogChangeLog(Disk disk, Bytes wholeCatalog) {
        this.disk = disk;
        maxBytes = Math.min(wholeCatalog.length(), MAX_BYTES);
        checksum = checksum(0, wholeCatalog);
    }

    static List<CatalogChanges> read(Disk disk, Bytes wholeCatalog) {
        List<CatalogChanges> records = new ArrayList<>();
        long size = disk.size(FILE);
        if (size <= 0) return records;
        WireReader in = new WireReader(disk.read(FILE, 0, (int) Math.min(size, MAX_BYTES)));
        try {
            for (int last = checksum(0, wholeCatalog); in.remaining() > 0; ) {
                int stated = in.i32();
                Bytes changes = in.bytes();
                last = checksum(last, changes);
                if (stated != last) break;
                records.add(CatalogChanges.decode(changes));
            }
        } catch (MalformedDataException torn) {
            return records;
        }
        return records;
    }

    /// False if the disk did not take it, or the log would outgrow the catalog. Writing the whole
    /// catalog then costs no more than the changes since the last time have cost.
    boolean append(CatalogChanges changes) {
        Bytes body = changes.encode();
        int next = checksum(checksum, body);
        Bytes record = new WireWriter().i32(next).bytes(body).take();
        if (end + record.length() > maxBytes) return false;
        if (end == 0) disk.truncate(FILE, 0);
        if (disk.write(FILE, end, record) != Disk.WriteResult.DONE) return false;
        checksum = next;
        end += record.length();
        return true;
    }

    private static int checksum(int previous, Bytes bytes) {
        CRC32C crc = new CRC32C();
        Bytes.ofLong(previous).addTo(crc);
        bytes.addTo(crc);
        return (int) crc.getValue();
    }
}

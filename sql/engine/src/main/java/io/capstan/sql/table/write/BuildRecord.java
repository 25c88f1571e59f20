package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.List;

/// Who runs a [DistributedBuild], and how far a [ResumableBuild] or a [DistributedValidation] has
/// come. It is stored under [io.capstan.sql.layout.StorageKeys#indexBuild].
///
/// @param forOid the index that the statement has named: the built one, or the one that it
///   replaces; or the constraint that is validated
/// @param owner the random number of the step that may change the record and send tasks; 0 before
///   the first
/// @param tableVersion the definition for which the checks so far hold
/// @param rows how many the pass has done
/// @param writesEnd until when the writes of its tasks can take effect
/// @param heardMicros its [BuildHeartbeat]; 0 if no node is to continue the build
record BuildRecord(
        int forOid,
        long owner,
        long tableVersion,
        BuildTask.Pass pass,
        List<KeyRange> remaining,
        long rows,
        HybridTime writesEnd,
        long heardMicros) {
    private static final int FORMAT = 1;

    static BuildRecord first(TableDefinition table, int forOid) {
        List<KeyRange> all = BuildTask.Pass.FILL.keys(table, List.of()).all();
        return new BuildRecord(forOid, 0, 0, BuildTask.Pass.FILL, all, 0, HybridTime.ZERO, 0);
    }

    static BuildRecord first(DistributedBuild build, BuildTask.Pass pass, int oid, long version) {
        return new BuildRecord(
                oid, 0, version, pass, build.keysOf(pass).all(), 0, HybridTime.ZERO, 0);
    }

    boolean hasSubjectOf(BuildRecord other) {
        return forOid == other.forOid && tableVersion == other.tableVersion;
    }

    BuildRecord ownedBy(long step) {
        return new BuildRecord(
                forOid, step, tableVersion, pass, remaining, rows, writesEnd, heardMicros);
    }

    BuildRecord heardAt(long micros) {
        return new BuildRecord(
                forOid, owner, tableVersion, pass, remaining, rows, writesEnd, micros);
    }

    BuildRecord beginning(BuildTask.Pass next, DistributedBuild build) {
        return new BuildRecord(
                forOid,
                owner,
                build.table().version(),
                next,
                build.keysOf(next).all(),
                0,
                writesEnd,
                heardMicros);
    }

    BuildRecord after(BuildPass run) {
        return new BuildRecord(
                forOid,
                owner,
                tableVersion,
                pass,
                run.remaining(),
                run.rows(),
                run.writesEnd(),
                heardMicros);
    }

    /// Continues where the record has stopped.
    BuildPass rest(DistributedBuild build) {
        return new BuildPass(build, pass, remaining, rows, writesEnd);
    }

    Bytes encode() {
        WireWriter out = new WireWriter().u8(FORMAT).varint(forOid).i64(owner).i64(tableVersion);
        pass.write(out);
        out.varint(remaining.size());
        remaining.forEach(keys -> out.bytes(keys.from()).bytes(keys.until()));
        return out.varint(rows).i64(writesEnd.value()).i64(heardMicros).take();
    }

    static BuildRecord decode(Bytes bytes) {
        var in = new WireReader(bytes);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("the record of an index build has an unknown format");
        return new BuildRecord(
                in.varintAsInt(),
                in.i64(),
                in.i64(),
                BuildTask.Pass.read(in),
                readRanges(in),
                in.varint(),
                new HybridTime(in.i64()),
                in.i64());
    }

    private static List<KeyRange> readRanges(WireReader in) {
        List<KeyRange> ranges = new ArrayList<>();
        for (int left = in.count(); left > 0; left--)
            ranges.add(new KeyRange(in.bytes(), in.bytes()));
        return ranges;
    }
}

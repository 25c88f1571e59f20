package io.capstan.cql.catalog;

import io.capstan.client.gateway.RestoreMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardPrograms;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rows of the schema's table, and the shard program that nodes wait on for their changes.
public final class SchemaRows {
    public static final int PROGRAM = 48;
    static final String TABLE = RestoreMark.TABLE;
    static final Bytes STAMP = Bytes.utf8("v");
    static final Bytes KEYSPACE = Bytes.utf8("k");
    static final Bytes NODE = Bytes.utf8("n");
    private static final Bytes GARBAGE = Bytes.utf8("g");

    /// Says after which recovery the indexes were created or renewed. It lies beside the
    /// [RestoreMark]. Schemas from before cluster version 14 lack it, and an earlier program's
    /// restore left no mark.
    static final Bytes RECOVERY = NODE.concat(Bytes.utf8("recover"));

    /// Precedes the name in the row of garbage whose table a change may still come to use.
    static final String UNCLAIMED = "+";

    /// The stamp of a schema that nobody has changed yet.
    static final Bytes FIRST_STAMP = Bytes.wrap(new byte[16]);

    /// What the program has read. `summary` stands for all of it; `keyspaces` is empty if the
    /// caller knew the stamp.
    record Snapshot(
            Bytes summary,
            Bytes stamp,
            SortedMap<Bytes, Bytes> nodes,
            SortedMap<Bytes, Bytes> garbage,
            SortedMap<Bytes, Bytes> keyspaces) {
        /// Empty if there is no such row among those of the nodes.
        Bytes mark(Bytes key) {
            return nodes.getOrDefault(key.slice(NODE.length(), key.length()), Bytes.EMPTY);
        }

        static Snapshot decode(Bytes output) {
            var in = new BodyReader(output, ErrorKind.SERVER, "stored schema");
            Bytes stamp = in.raw(FIRST_STAMP.length());
            SortedMap<Bytes, Bytes> nodes = readRows(in);
            SortedMap<Bytes, Bytes> garbage = readRows(in);
            return new Snapshot(
                    output.slice(0, output.length() - in.remaining()).compact(),
                    stamp,
                    nodes,
                    garbage,
                    readRows(in));
        }
    }

    /// What the program reads from a table without rows.
    static Snapshot empty() {
        return Snapshot.decode(FIRST_STAMP.concat(Bytes.wrap(new byte[3])));
    }

    private SchemaRows() {}

    static Mutation.Put renewedAfter(Bytes recovery) {
        return new Mutation.Put(RECOVERY, Bytes.ofLong(1).concat(recovery));
    }

    static Bytes garbage(String table) {
        return GARBAGE.concat(Bytes.utf8(table));
    }

    static Bytes unclaimed(String table) {
        return garbage(UNCLAIMED + table);
    }

    public static ShardPrograms register(ShardPrograms programs) {
        return programs.with(PROGRAM, SchemaRows::read);
    }

    static ProgramCall call(Bytes knownSummary) {
        return new ProgramCall(PROGRAM, KeyRange.ALL, knownSummary);
    }

    /// The output is empty, and so a waiting query goes on waiting, while the caller's summary is
    /// current.
    private static Bytes read(Bytes knownSummary, ProgramRows rows) {
        Bytes stamp = rows.value(STAMP).orElse(FIRST_STAMP);
        var out = new BodyWriter().raw(stamp);
        writeRows(out, rows, NODE);
        writeRows(out, rows, GARBAGE);
        if (out.toBytes().equals(knownSummary)) return Bytes.EMPTY;
        // A restore may write the stamp before the keyspaces.
        if (knownSummary.startsWith(stamp) && rows.value(RestoreMark.KEY).isEmpty()) out.int8(0);
        else writeRows(out, rows, KEYSPACE);
        return out.toBytes();
    }

    private static void writeRows(BodyWriter out, ProgramRows rows, Bytes prefix) {
        rows.scan(
                new KeyRange(prefix, prefix.prefixEnd()),
                (Row row) -> {
                    out.int8(1)
                            .shortBytes(row.key().slice(1, row.key().length()))
                            .value(row.value());
                    return true;
                });
        out.int8(0);
    }

    private static SortedMap<Bytes, Bytes> readRows(BodyReader in) {
        var rows = new TreeMap<Bytes, Bytes>();
        while (in.int8() == 1) rows.put(in.shortBytes(), in.raw(in.int32()));
        return rows;
    }
}

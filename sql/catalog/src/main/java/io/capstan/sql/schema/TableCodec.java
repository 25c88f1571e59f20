package io.capstan.sql.schema;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.store.Keyspace;
import java.util.List;

/// The stored form of a table's definition, within the format of [CatalogCodec].
final class TableCodec {
    /// In the place of a boolean, so that an earlier release refuses it.
    private static final int HAS_CELLS = 2;

    /// In the flags of an index, where an earlier release takes it for an unknown state.
    private static final int HAS_BUCKETS = 0x80;

    private static final int TIES_COLUMNS = 0x40;

    private TableCodec() {}

    static void write(WireWriter out, TableDefinition table) {
        out.varint(table.schemaOid()).text(table.name()).i64(table.version());
        writeStorage(out, table.storage());
        FieldCodec.writeList(out, table.columns(), FieldCodec::writeColumn);
        out.varint(table.lastColumnNumber());
        FieldCodec.writeList(out, table.allIndexes(), TableCodec::writeIndex);
        FieldCodec.writeList(out, table.checks(), TableCodec::writeCheck);
        FieldCodec.writeList(out, table.foreignKeys(), TableCodec::writeForeignKey);
        if (!table.traits().equals(TableTraits.NONE)) TableTraitsCodec.write(out, table.traits());
    }

    static TableDefinition read(WireReader in, int oid) {
        return new TableDefinition(
                oid,
                in.varintAsInt(),
                in.text(),
                in.i64(),
                readStorage(in),
                FieldCodec.readList(in, FieldCodec::readColumn),
                in.varintAsInt(),
                FieldCodec.readList(in, TableCodec::readIndex),
                FieldCodec.readList(in, TableCodec::readCheck),
                FieldCodec.readList(in, TableCodec::readForeignKey),
                in.remaining() == 0 ? TableTraits.NONE : TableTraitsCodec.read(in));
    }

    private static void writeStorage(WireWriter out, TableStorage storage) {
        Keyspace keyspace = storage.keyspace();
        out.text(keyspace.name()).bool(keyspace.ordered()).bool(keyspace.transactional());
        out.u8(keyspace.hasCells() ? HAS_CELLS : keyspace.conditional() ? 1 : 0)
                .varint(storage.id());
        FieldCodec.writeList(out, storage.options(), WireWriter::text);
    }

    private static TableStorage readStorage(WireReader in) {
        String name = in.text();
        boolean ordered = in.bool();
        boolean transactional = in.bool();
        int kind = in.u8();
        if (kind > HAS_CELLS)
            throw new MalformedDataException("keyspace " + name + " is of an unknown kind");
        var keyspace =
                new Keyspace(name, ordered, transactional, kind == 1, false, kind == HAS_CELLS);
        return new TableStorage(
                keyspace, in.varintAsInt(), FieldCodec.readList(in, WireReader::text));
    }

    /// The last byte of a valid index is a boolean. An earlier release refuses any other.
    @SuppressWarnings("EnumOrdinal")
    private static void writeIndex(WireWriter out, IndexDefinition index) {
        out.varint(index.oid()).text(index.name()).text(index.kind().name());
        out.varint(index.constraintOid()).varint(index.storageId());
        FieldCodec.writeList(out, index.parts(), TableCodec::writePart);
        FieldCodec.writeOptional(out, index.predicate());
        out.u8(
                (index.isSpread() ? HAS_BUCKETS : 0)
                        | (index.tiesColumns() ? TIES_COLUMNS : 0)
                        | index.state().ordinal() << 1
                        | (index.nullsDistinct() ? 1 : 0));
        if (index.isSpread()) out.varint(index.buckets());
    }

    private static IndexDefinition readIndex(WireReader in) {
        int oid = in.varintAsInt();
        String name = in.text();
        IndexDefinition.Kind kind = FieldCodec.readConstant(in, IndexDefinition.Kind.values());
        int constraintOid = in.varintAsInt();
        int storageId = in.varintAsInt();
        List<IndexDefinition.Part> parts = FieldCodec.readList(in, TableCodec::readPart);
        StoredExpression predicate = FieldCodec.readOptional(in);
        int flags = in.u8();
        int buckets = (flags & HAS_BUCKETS) == 0 ? KeyBuckets.NONE : readBuckets(in);
        boolean tiesColumns = (flags & TIES_COLUMNS) != 0;
        flags &= ~(HAS_BUCKETS | TIES_COLUMNS);
        IndexDefinition.State[] states = IndexDefinition.State.values();
        if (flags >> 1 >= states.length)
            throw new MalformedDataException("index " + name + " has an unknown state");
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                (flags & 1) != 0,
                states[flags >> 1],
                buckets,
                tiesColumns);
    }

    static int readBuckets(WireReader in) {
        int buckets = in.varintAsInt();
        if (buckets <= KeyBuckets.NONE || buckets > KeyBuckets.MAX)
            throw new MalformedDataException("no key can have " + buckets + " buckets");
        return buckets;
    }

    static void writePart(WireWriter out, IndexDefinition.Part part) {
        FieldCodec.writeOptional(out.varint(part.column()), part.expression());
        boolean hasClass = !part.operatorClass().equals(OperatorClass.ORDERED);
        // Without a class, the last byte is a boolean. An earlier release refuses any other.
        out.bool(part.descending()).u8((hasClass ? 2 : 0) | (part.nullsFirst() ? 1 : 0));
        if (hasClass) part.operatorClass().write(out);
    }

    static IndexDefinition.Part readPart(WireReader in) {
        int column = in.varintAsInt();
        StoredExpression expression = FieldCodec.readOptional(in);
        boolean descending = in.bool();
        int flags = in.u8();
        if (flags > 3) throw new MalformedDataException("a part of an index has unknown flags");
        OperatorClass operatorClass = flags > 1 ? OperatorClass.read(in) : OperatorClass.ORDERED;
        return new IndexDefinition.Part(
                column, expression, descending, (flags & 1) != 0, operatorClass);
    }

    static void writeCheck(WireWriter out, CheckConstraint check) {
        FieldCodec.writeExpression(out.varint(check.oid()).text(check.name()), check.condition());
        out.bool(check.validated());
    }

    static CheckConstraint readCheck(WireReader in) {
        return new CheckConstraint(
                in.varintAsInt(), in.text(), FieldCodec.readExpression(in), in.bool());
    }

    private static void writeForeignKey(WireWriter out, ForeignKey key) {
        FieldCodec.writeNumbers(out.varint(key.oid()).text(key.name()), key.columns());
        out.varint(key.parentOid()).varint(key.parentIndexOid());
        FieldCodec.writeNumbers(out, key.parentColumns());
        out.text(key.onUpdate().name()).text(key.onDelete().name()).bool(key.matchFull());
        out.text(key.timing().name()).bool(key.validated());
    }

    private static ForeignKey readForeignKey(WireReader in) {
        return new ForeignKey(
                in.varintAsInt(),
                in.text(),
                FieldCodec.readNumbers(in),
                in.varintAsInt(),
                in.varintAsInt(),
                FieldCodec.readNumbers(in),
                FieldCodec.readConstant(in, ForeignKey.Action.values()),
                FieldCodec.readConstant(in, ForeignKey.Action.values()),
                in.bool(),
                FieldCodec.readConstant(in, ForeignKey.Timing.values()),
                in.bool());
    }
}

package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.store.Keyspace;

/// The stored form of a table's definition, within the format of [CatalogCodec].
final class TableCodec {
    private TableCodec() {}

    static void write(WireWriter out, TableDefinition table) {
        out.varint(table.schemaOid()).text(table.name()).i64(table.version());
        writeStorage(out, table.storage());
        FieldCodec.writeList(out, table.columns(), FieldCodec::writeColumn);
        out.varint(table.lastColumnNumber());
        FieldCodec.writeList(out, table.allIndexes(), TableCodec::writeIndex);
        FieldCodec.writeList(out, table.checks(), TableCodec::writeCheck);
        FieldCodec.writeList(out, table.foreignKeys(), TableCodec::writeForeignKey);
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
                FieldCodec.readList(in, TableCodec::readForeignKey));
    }

    private static void writeStorage(WireWriter out, TableStorage storage) {
        Keyspace keyspace = storage.keyspace();
        out.text(keyspace.name()).bool(keyspace.ordered()).bool(keyspace.transactional());
        out.bool(keyspace.conditional()).varint(storage.id());
        FieldCodec.writeList(out, storage.options(), WireWriter::text);
    }

    private static TableStorage readStorage(WireReader in) {
        var keyspace = new Keyspace(in.text(), in.bool(), in.bool(), in.bool());
        return new TableStorage(
                keyspace, in.varintAsInt(), FieldCodec.readList(in, WireReader::text));
    }

    private static void writeIndex(WireWriter out, IndexDefinition index) {
        out.varint(index.oid()).text(index.name()).text(index.kind().name());
        out.varint(index.constraintOid()).varint(index.storageId());
        FieldCodec.writeList(out, index.parts(), TableCodec::writePart);
        FieldCodec.writeOptional(out, index.predicate());
        out.bool(index.nullsDistinct());
    }

    private static IndexDefinition readIndex(WireReader in) {
        return new IndexDefinition(
                in.varintAsInt(),
                in.text(),
                FieldCodec.readConstant(in, IndexDefinition.Kind.values()),
                in.varintAsInt(),
                in.varintAsInt(),
                FieldCodec.readList(in, TableCodec::readPart),
                FieldCodec.readOptional(in),
                in.bool());
    }

    private static void writePart(WireWriter out, IndexDefinition.Part part) {
        FieldCodec.writeOptional(out.varint(part.column()), part.expression());
        out.bool(part.descending()).bool(part.nullsFirst());
    }

    private static IndexDefinition.Part readPart(WireReader in) {
        return new IndexDefinition.Part(
                in.varintAsInt(), FieldCodec.readOptional(in), in.bool(), in.bool());
    }

    private static void writeCheck(WireWriter out, CheckConstraint check) {
        FieldCodec.writeExpression(out.varint(check.oid()).text(check.name()), check.condition());
        out.bool(check.validated());
    }

    private static CheckConstraint readCheck(WireReader in) {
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

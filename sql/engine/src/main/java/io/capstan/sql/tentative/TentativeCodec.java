package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.tentative.TentativeTransaction.Answer;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Draw;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.type.UnreadValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stored form of a [TentativeTransaction]: a format number, then the components in their
/// order. Lists begin with their length, and constants are stored by name.
final class TentativeCodec {
    private static final int FORMAT = 1;

    private TentativeCodec() {}

    static Bytes encode(TentativeTransaction record) {
        var out =
                new WireWriter().u8(FORMAT).text(record.user().name()).i64(record.user().created());
        writeTexts(out, record.resetValues());
        writeTexts(out, record.settings());
        out.text(record.isolation().name()).i64(record.startMicros()).i64(record.rowVersion());
        writeAll(out, record.steps(), step -> write(out, step));
        writeAll(out, record.changes(), row -> write(out, row));
        writeAll(out, record.writtenKeys(), out::i64);
        writeAll(out, record.claimedKeys(), out::i64);
        writeAll(out, record.lockedKeys(), out::i64);
        return out.take();
    }

    static TentativeTransaction decode(Bytes bytes) {
        var in = new WireReader(bytes);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("a tentative transaction has an unknown format");
        var record =
                new TentativeTransaction(
                        new RecordedUser(in.text(), in.i64()),
                        readTexts(in),
                        readTexts(in),
                        Isolation.valueOf(in.text()),
                        in.i64(),
                        in.i64(),
                        readAll(in, () -> readStep(in)),
                        readAll(in, () -> readRow(in)),
                        new TreeSet<>(readAll(in, in::i64)),
                        new TreeSet<>(readAll(in, in::i64)),
                        new TreeSet<>(readAll(in, in::i64)));
        in.requireEnd();
        return record;
    }

    private static void write(WireWriter out, Step step) {
        out.text(step.request().text());
        writeAll(out, step.request().typeOids(), out::i32);
        writeAll(out, step.request().parameters(), value -> write(out, value));
        out.i64(step.startMicros());
        writeAll(out, step.draws(), draw -> out.i32(draw.source()).bytes(draw.value()));
        writeAll(out, step.assignments(), set -> write(out, set));
        writeAll(out, step.readKeys(), out::i64);
        Answer answer = step.answer();
        out.bool(answer.isStrict()).bool(answer.isError()).text(answer.outcome());
        out.i64(answer.rows()).i32(answer.columns()).i64(answer.digest()).text(answer.firstRow());
    }

    private static Step readStep(WireReader in) {
        return new Step(
                new Request(in.text(), readAll(in, in::i32), readAll(in, () -> readParameter(in))),
                in.i64(),
                readAll(in, () -> new Draw(in.i32(), in.bytes())),
                readAll(in, () -> readAssignment(in)),
                new TreeSet<>(readAll(in, in::i64)),
                new Answer(
                        in.bool(), in.bool(), in.text(), in.i64(), in.i32(), in.i64(), in.text()));
    }

    private static void write(WireWriter out, Assignment set) {
        writeAll(
                out.bytes(set.row()),
                set.assigned().entrySet(),
                each -> out.text(each.getKey()).i64(each.getValue()));
        writeTexts(out, set.replaced());
        out.bool(set.isWholeRow());
    }

    private static Assignment readAssignment(WireReader in) {
        Bytes row = in.bytes();
        SortedMap<String, Long> assigned = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) assigned.put(in.text(), in.i64());
        return new Assignment(row, assigned, readTexts(in), in.bool());
    }

    private static void write(WireWriter out, UnreadValue value) {
        out.bool(value.bytes() != null);
        if (value.bytes() != null) out.bytes(value.bytes());
        out.bool(value.isBinary());
    }

    private static UnreadValue readParameter(WireReader in) {
        return new UnreadValue(in.bool() ? in.bytes() : null, in.bool());
    }

    private static void write(WireWriter out, ChangedRow row) {
        out.i32(row.tableOid()).text(row.table()).text(row.operation().name());
        out.bytes(row.key()).text(row.keyText());
        writeAll(out, row.cells(), cell -> write(out, cell));
        writeAll(out, row.newKeys(), out::bytes);
        writeAll(out, row.checkedKeys(), out::bytes);
    }

    private static void write(WireWriter out, Cell cell) {
        out.i32(cell.number()).text(cell.column());
        writeValue(out, cell.before());
        writeValue(out, cell.after());
        out.text(cell.kind().name()).text(cell.formula()).bool(cell.isGeneratedKey());
    }

    private static void writeValue(WireWriter out, @Nullable String value) {
        out.bool(value != null);
        if (value != null) out.text(value);
    }

    private static Cell readCell(WireReader in) {
        return new Cell(
                in.i32(),
                in.text(),
                in.bool() ? in.text() : null,
                in.bool() ? in.text() : null,
                Cell.Kind.valueOf(in.text()),
                in.text(),
                in.bool());
    }

    private static ChangedRow readRow(WireReader in) {
        return new ChangedRow(
                in.i32(),
                in.text(),
                WriteOperation.valueOf(in.text()),
                in.bytes(),
                in.text(),
                readAll(in, () -> readCell(in)),
                readAll(in, in::bytes),
                readAll(in, in::bytes));
    }

    private static void writeTexts(WireWriter out, SortedMap<String, String> texts) {
        writeAll(out, texts.entrySet(), entry -> out.text(entry.getKey()).text(entry.getValue()));
    }

    private static SortedMap<String, String> readTexts(WireReader in) {
        SortedMap<String, String> texts = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) texts.put(in.text(), in.text());
        return texts;
    }

    static <T> void writeAll(WireWriter out, Collection<T> all, Consumer<T> write) {
        out.varint(all.size());
        all.forEach(write);
    }

    static <T> List<T> readAll(WireReader in, Supplier<T> read) {
        List<T> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) all.add(read.get());
        return all;
    }
}

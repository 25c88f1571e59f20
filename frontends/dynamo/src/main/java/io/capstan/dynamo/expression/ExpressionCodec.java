package io.capstan.dynamo.expression;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The bytes of parsed expressions, as shard programs receive them.
///
/// A value that occurs several times is written once, so the bytes are never much longer than the
/// request.
public final class ExpressionCodec {
    /// Deeper expressions are malformed; no parser makes them.
    private static final int MAX_DEPTH = 2 * OperandParser.MAX_OPERATORS + 8;

    private ExpressionCodec() {}

    /// Writes the expressions of one command.
    public static final class Writer {
        private final WireWriter out;
        private final Map<Value, Integer> written = new LinkedHashMap<>();

        public Writer(WireWriter out) {
            this.out = out;
        }

        public void condition(ItemCondition condition) {
            switch (condition) {
                case ItemCondition.Comparison(Operator operator, List<Operand> operands) ->
                        ValueCodec.writeList(
                                ValueCodec.writeChoice(out.u8(0), operator),
                                operands,
                                (_, each) -> operand(each));
                case ItemCondition.Not not -> {
                    out.u8(1);
                    condition(not.negated());
                }
                case ItemCondition.All all ->
                        ValueCodec.writeList(out.u8(2), all.parts(), (_, each) -> condition(each));
                case ItemCondition.Any any ->
                        ValueCodec.writeList(out.u8(3), any.parts(), (_, each) -> condition(each));
            }
        }

        public void update(Update update) {
            ValueCodec.writeList(
                    out,
                    update.actions(),
                    (_, action) -> {
                        ValueCodec.writeChoice(out, action.verb());
                        path(action.path());
                        operand(action.operand());
                    });
        }

        public void path(Path path) {
            ValueCodec.writeList(
                    out,
                    path.steps(),
                    (_, step) -> {
                        switch (step) {
                            case Path.Member(String name) -> out.bool(true).text(name);
                            case Path.Element(int index) -> out.bool(false).varint(index);
                        }
                    });
        }

        private void operand(Operand operand) {
            switch (operand) {
                case Path path -> {
                    out.u8(0);
                    path(path);
                }
                case Operand.Constant(Value value) -> {
                    Integer position = written.putIfAbsent(value, written.size());
                    if (position == null) ValueCodec.write(out.u8(1), value);
                    else out.u8(2).varint(position);
                }
                case Operand.Size size -> tagged(3, size.of());
                case Operand.IfNotExists call -> tagged(4, call.path(), call.otherwise());
                case Operand.ListAppend call -> tagged(5, call.head(), call.tail());
                case Operand.Arithmetic sum ->
                        tagged(sum.subtracts() ? 7 : 6, sum.left(), sum.right());
            }
        }

        private void tagged(int tag, Operand... operands) {
            out.u8(tag);
            for (Operand each : operands) operand(each);
        }
    }

    /// Reads the expressions of one command, in the order in which they were written.
    public static final class Reader {
        private final WireReader in;
        private final List<Operand> constants = new ArrayList<>();

        public Reader(WireReader in) {
            this.in = in;
        }

        public ItemCondition condition() {
            return condition(0);
        }

        private ItemCondition condition(int depth) {
            return switch (tag(depth)) {
                case 0 ->
                        new ItemCondition.Comparison(
                                ValueCodec.readChoice(in, Operator.values()),
                                ValueCodec.readList(in, _ -> operand(0)));
                case 1 -> new ItemCondition.Not(condition(depth + 1));
                case 2 -> new ItemCondition.All(ValueCodec.readList(in, _ -> condition(depth + 1)));
                case 3 -> new ItemCondition.Any(ValueCodec.readList(in, _ -> condition(depth + 1)));
                default -> throw new MalformedDataException("unknown kind of condition");
            };
        }

        public Update update() {
            return new Update(
                    ValueCodec.readList(
                            in,
                            _ ->
                                    new Update.Action(
                                            ValueCodec.readChoice(in, Update.Verb.values()),
                                            path(),
                                            operand(0))));
        }

        public Path path() {
            List<Path.Step> steps =
                    ValueCodec.readList(
                            in,
                            _ ->
                                    in.bool()
                                            ? new Path.Member(in.text())
                                            : new Path.Element(in.varintAsInt()));
            if (steps.size() > Value.MAX_DEPTH)
                throw new MalformedDataException("a path is too long");
            return new Path(steps);
        }

        private Operand operand(int depth) {
            int tag = tag(depth);
            return switch (tag) {
                case 0 -> path();
                case 1 -> {
                    constants.add(new Operand.Constant(ValueCodec.read(in)));
                    yield constants.getLast();
                }
                case 2 -> constants.get(in.varintAsInt());
                case 3 -> new Operand.Size(operand(depth + 1));
                case 4 -> new Operand.IfNotExists((Path) operand(depth + 1), operand(depth + 1));
                case 5 -> new Operand.ListAppend(operand(depth + 1), operand(depth + 1));
                case 6, 7 ->
                        new Operand.Arithmetic(operand(depth + 1), tag == 7, operand(depth + 1));
                default -> throw new MalformedDataException("unknown kind of operand");
            };
        }

        private int tag(int depth) {
            if (depth > MAX_DEPTH)
                throw new MalformedDataException("an expression is nested too deeply");
            return in.u8();
        }
    }
}

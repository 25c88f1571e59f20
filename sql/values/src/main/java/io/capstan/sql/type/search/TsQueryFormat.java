package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.search.TsQuery.Node;
import io.capstan.sql.type.search.TsQuery.Not;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQuery.Pair;
import io.capstan.sql.type.search.TsQuery.Term;
import java.util.function.Consumer;

/// Prints a [TsQuery], and gives its binary and key formats. These put an operator before its
/// operands, and the right operand before the left one.
public final class TsQueryFormat {
    private static final int TERM = 1;
    private static final int OPERATOR = 2;
    private static final int NOT = 1;

    private TsQueryFormat() {}

    public static String format(TsQuery query) {
        var out = new StringBuilder();
        if (query.root() != null) print(out, query.root(), 0);
        return out.toString();
    }

    /// An operator that binds less than `binding` needs parentheses.
    private static void print(StringBuilder out, Node node, int binding) {
        switch (node) {
            case Term term -> {
                LexemeReader.quote(out, term.word());
                if (term.isPrefix() || term.weights() != 0)
                    out.append(term.isPrefix() ? ":*" : ":");
                for (int weight = 3; weight >= 0; weight--) {
                    if ((term.weights() >> weight & 1) != 0) out.append(Positions.letter(weight));
                }
            }
            case Not not -> print(out.append('!'), not.operand(), Integer.MAX_VALUE);
            case Pair pair -> {
                int own = pair.operator().binding;
                if (own < binding) out.append("( ");
                print(out, pair.left(), own);
                out.append(
                        switch (pair.operator()) {
                            case OR -> " | ";
                            case AND -> " & ";
                            case PHRASE ->
                                    pair.distance() == 1 ? " <-> " : " <" + pair.distance() + "> ";
                        });
                print(out, pair.right(), pair.operator() == Operator.PHRASE ? own + 1 : own);
                if (own < binding) out.append(" )");
            }
        }
    }

    public static void send(WireWriter out, TsQuery query) {
        out.i32(query.size());
        if (query.root() != null) send(out, query.root());
    }

    private static void send(WireWriter out, Node node) {
        switch (node) {
            case Term term ->
                    out.u8(TERM).u8(term.weights()).bool(term.isPrefix()).raw(term.word()).u8(0);
            case Not not -> send(out.u8(OPERATOR).u8(NOT), not.operand());
            case Pair pair -> {
                out.u8(OPERATOR).u8(pair.operator().code);
                if (pair.operator() == Operator.PHRASE) TsVectorFormat.u16(out, pair.distance());
                send(out, pair.right());
                send(out, pair.left());
            }
        }
    }

    /// `words` checks the encoding of a word from a client.
    public static TsQuery receive(WireReader in, Consumer<Bytes> words) {
        int size = in.i32();
        var query = new TsQuery(size == 0 ? null : receive(in, words, 1));
        if (query.size() != size) throw TsVectorFormat.invalid("invalid size of tsquery");
        return query;
    }

    private static Node receive(WireReader in, Consumer<Bytes> words, int depth) {
        TsQuery.checkLimits(depth, 0);
        int kind = in.u8();
        if (kind == TERM) {
            int weights = in.u8();
            if (weights > 15)
                throw TsVectorFormat.invalid("invalid tsquery: invalid weight bitmap");
            boolean isPrefix = in.u8() != 0;
            return new Term(TsVectorFormat.terminatedWord(in, words), weights, isPrefix);
        }
        if (kind != OPERATOR)
            throw TsVectorFormat.invalid("unrecognized tsquery node type: " + kind);
        int code = in.u8();
        if (code == NOT) return new Not(receive(in, words, depth + 1));
        for (Operator operator : Operator.values()) {
            if (operator.code != code) continue;
            int distance = operator == Operator.PHRASE ? TsVectorFormat.u16(in) : 0;
            Node right = receive(in, words, depth + 1);
            return new Pair(operator, distance, receive(in, words, depth + 1), right);
        }
        throw TsVectorFormat.invalid("invalid tsquery: unrecognized operator type " + code);
    }

    /// PostgreSQL's order: by size, then by the tree. Weights and prefixes do not count.
    public static void writeKey(WireWriter out, TsQuery query) {
        out.i32(query.size())
                .i32(query.terms().stream().mapToInt(term -> term.word().length()).sum());
        if (query.root() != null) writeKey(out, query.root());
    }

    private static void writeKey(WireWriter out, Node node) {
        switch (node) {
            case Term term ->
                    out.u8(0xff)
                            .i32(checksum(term.word()) ^ Integer.MAX_VALUE)
                            .raw(term.word())
                            .u8(0);
            case Not not -> writeKey(out.u8(0x80 - NOT), not.operand());
            case Pair pair -> {
                writeKey(out.u8(0x80 - pair.operator().code), pair.right());
                writeKey(out, pair.left());
                TsVectorFormat.u16(out, ~pair.distance());
            }
        }
    }

    /// Terms sort by this number, descending. It is a CRC that shifts left but uses the table of
    /// the reflected CRC-32, as PostgreSQL's does.
    public static int checksum(Bytes word) {
        int crc = -1;
        for (int i = 0; i < word.length(); i++) {
            int entry = (crc >>> 24 ^ word.at(i)) & 0xff;
            for (int bit = 0; bit < 8; bit++) entry = entry >>> 1 ^ (entry & 1) * 0xEDB88320;
            crc = entry ^ crc << 8;
        }
        return ~crc;
    }
}

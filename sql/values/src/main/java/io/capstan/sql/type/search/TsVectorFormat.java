package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.search.TsVector.Lexeme;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The text, binary and key formats of a [TsVector].
public final class TsVectorFormat {
    private TsVectorFormat() {}

    public static TsVector parse(String text) {
        var in = new LexemeReader(text, "tsvector");
        var lexemes = new ArrayList<Lexeme>();
        while (in.hasMore()) {
            Bytes word = TsVector.checkWord(Bytes.utf8(in.word(":")));
            lexemes.add(new Lexeme(word, in.accept(':') ? places(in) : Positions.NONE));
        }
        return TsVector.of(lexemes);
    }

    private static int[] places(LexemeReader in) {
        IntStream.Builder places = IntStream.builder();
        do {
            if (!in.atDigit()) throw in.syntaxError();
            int position = in.number();
            if (position == 0) throw in.error("wrong position info in tsvector");
            int weight = 0;
            for (; !in.endsWord(","); in.at++) {
                if (in.atDigit()) continue;
                if (weight != 0) throw in.syntaxError();
                weight = in.peek() == '*' ? 3 : Positions.weightOf(in.peek());
                if (weight < 0) throw in.syntaxError();
            }
            places.add(Positions.of(position, weight));
        } while (in.accept(','));
        return places.build().toArray();
    }

    public static String format(TsVector vector) {
        var out = new StringBuilder();
        for (Lexeme lexeme : vector.lexemes()) {
            LexemeReader.quote(out.isEmpty() ? out : out.append(' '), lexeme.word());
            char separator = ':';
            for (int place : lexeme.places()) {
                out.append(separator).append(Positions.position(place));
                if (Positions.weight(place) > 0)
                    out.append(Positions.letter(Positions.weight(place)));
                separator = ',';
            }
        }
        return out.toString();
    }

    public static void send(WireWriter out, TsVector vector) {
        out.i32(vector.lexemes().size());
        for (Lexeme lexeme : vector.lexemes()) {
            u16(out.raw(lexeme.word()).u8(0), lexeme.places().length);
            for (int place : lexeme.places()) u16(out, place);
        }
    }

    /// `words` checks the encoding of a word from a client.
    public static TsVector receive(WireReader in, Consumer<Bytes> words) {
        var lexemes = new ArrayList<Lexeme>();
        int count = in.i32();
        if (count < 0) throw invalid("invalid size of tsvector");
        while (lexemes.size() < count) {
            Bytes word = terminatedWord(in, words);
            int[] places = new int[u16(in)];
            if (places.length > Positions.MAX_COUNT)
                throw invalid("unexpected number of tsvector positions");
            for (int i = 0; i < places.length; i++) {
                places[i] = u16(in);
                if (i > 0 && Positions.position(places[i]) <= Positions.position(places[i - 1]))
                    throw invalid("position information is misordered");
            }
            lexemes.add(new Lexeme(word, places));
        }
        return TsVector.of(lexemes);
    }

    /// The stored form, which is read without sorting or copying the words.
    public static void store(WireWriter out, TsVector vector) {
        out.varint(vector.lexemes().size());
        for (Lexeme lexeme : vector.lexemes()) {
            out.bytes(lexeme.word()).varint(lexeme.places().length);
            for (int place : lexeme.places()) u16(out, place);
        }
    }

    public static TsVector load(WireReader in) {
        var lexemes = new Lexeme[in.count()];
        for (int i = 0; i < lexemes.length; i++) {
            Bytes word = in.bytes();
            int[] places = new int[in.count()];
            for (int j = 0; j < places.length; j++) places[j] = u16(in);
            lexemes[i] = new Lexeme(word, places);
        }
        return new TsVector(List.of(lexemes));
    }

    /// PostgreSQL's order: by size, then by words; more and later places sort first.
    public static void writeKey(WireWriter out, TsVector vector) {
        int count = vector.lexemes().size();
        out.i32(4 * count + vector.dataBytes()).i32(count);
        for (Lexeme lexeme : vector.lexemes()) {
            out.bool(lexeme.places().length == 0).raw(lexeme.word()).u8(0);
            u16(out, ~lexeme.places().length);
            for (int place : lexeme.places())
                u16(out, ~(Positions.position(place) << 2 | Positions.weight(place)));
        }
    }

    static Bytes terminatedWord(WireReader in, Consumer<Bytes> check) {
        var word = new WireWriter(16);
        for (int next = in.u8(); next != 0; next = in.u8()) word.u8(next);
        if (word.size() > TsVector.MAX_LEXEME_BYTES) throw invalid("invalid lexeme: too long");
        Bytes bytes = word.take();
        check.accept(bytes);
        return bytes;
    }

    static void u16(WireWriter out, int value) {
        out.u8(value >> 8 & 0xff).u8(value & 0xff);
    }

    static int u16(WireReader in) {
        return in.u8() << 8 | in.u8();
    }

    static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, message);
    }
}

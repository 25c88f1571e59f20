package io.capstan.redis.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Upload;
import java.util.ArrayList;
import java.util.List;

/// What runs as one atomic step: a command, or a transaction with the keys that it has watched.
public record Unit(
        Call.Origin origin, boolean isResp3, List<List<Bytes>> commands, List<Watch> watches) {
    /// The origins that a gateway sends. Their positions are stored.
    private static final List<Call.Origin> ORIGINS =
            List.of(Call.Origin.CLIENT, Call.Origin.RETRY, Call.Origin.TRANSACTION);

    private static final Bytes UPLOADED = Texts.bytes("capstan.uploaded");

    public record Watch(Bytes key, long version) {}

    public static Unit of(List<Bytes> words, boolean isResp3) {
        return new Unit(Call.Origin.CLIENT, isResp3, List.of(words), List.of());
    }

    /// At least as many bytes as it has in a call.
    public int bytes() {
        int bytes = 8;
        for (List<Bytes> words : commands) bytes += bytesOf(words);
        for (Watch watch : watches) bytes += 12 + watch.key.length();
        return bytes;
    }

    public static int bytesOf(List<Bytes> words) {
        int bytes = 4;
        for (Bytes word : words) bytes += 4 + word.length();
        return bytes;
    }

    public Bytes encode() {
        WireWriter out = new WireWriter(bytes());
        write(out);
        return out.take();
    }

    /// Stands for the [encoded][#encode] unit in an [Upload].
    public static Unit uploaded(Bytes key, int length) {
        return of(List.of(UPLOADED, key, Bytes.ofLong(length)), false);
    }

    /// This unit, or the one that it stands for.
    Unit resolve(Database database) {
        if (commands.size() != 1 || !commands.getFirst().getFirst().equals(UPLOADED)) return this;
        List<Bytes> words = commands.getFirst();
        return read(
                new WireReader(
                        new Upload(database, words.get(1)).read((int) words.get(2).longAt(0))));
    }

    void write(WireWriter out) {
        out.u8(ORIGINS.indexOf(origin)).bool(isResp3).varint(commands.size());
        for (List<Bytes> words : commands) writeAll(words, out);
        out.varint(watches.size());
        for (Watch watch : watches) out.bytes(watch.key).varint(watch.version);
    }

    static Unit read(WireReader in) {
        Unit unit =
                new Unit(ORIGINS.get(in.u8()), in.bool(), new ArrayList<>(1), new ArrayList<>(0));
        for (int left = in.count(); left > 0; left--) unit.commands.add(readAll(in));
        for (int left = in.count(); left > 0; left--)
            unit.watches.add(new Watch(in.bytes(), in.varint()));
        return unit;
    }

    static void writeAll(List<Bytes> strings, WireWriter out) {
        out.varint(strings.size());
        for (Bytes string : strings) out.bytes(string);
    }

    static List<Bytes> readAll(WireReader in) {
        int count = in.count();
        List<Bytes> strings = new ArrayList<>(count);
        while (strings.size() < count) strings.add(in.bytes());
        return strings;
    }
}

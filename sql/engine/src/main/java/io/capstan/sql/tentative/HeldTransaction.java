package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A tentative transaction that waits for a person's decision.
///
/// @param side the name of the side that committed it
/// @param slot that side's number, as in the name of its journal
public record HeldTransaction(
        long id, String side, int slot, long episode, Hold hold, TentativeTransaction record) {
    private static final int FORMAT = 1;

    static HeldTransaction decode(long id, Bytes stored) {
        var in = new WireReader(stored);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("held transaction " + id + " has an unknown format");
        return new HeldTransaction(
                id,
                in.text(),
                in.u8(),
                in.i64(),
                new Hold(
                        Hold.Cause.valueOf(in.text()),
                        in.text(),
                        new TreeSet<>(TentativeCodec.readAll(in, in::i64)),
                        TentativeCodec.readAll(in, in::i32)),
                TentativeCodec.decode(in.raw(in.remaining())));
    }

    Bytes encode() {
        var out = new WireWriter().u8(FORMAT).text(side).u8(slot).i64(episode);
        out.text(hold.cause().name()).text(hold.detail());
        TentativeCodec.writeAll(out, hold.behind(), out::i64);
        TentativeCodec.writeAll(out, hold.tableOids(), out::i32);
        return out.raw(TentativeCodec.encode(record)).take();
    }

    public HeldTransaction with(Hold next) {
        return new HeldTransaction(id, side, slot, episode, next, record);
    }

    /// The oids of the tables whose rows the reason for holding it may quote.
    public List<Integer> tableOids() {
        return Stream.concat(record.tableOids().stream(), hold.tableOids().stream()).toList();
    }

    public boolean isOf(int otherSlot, long otherEpisode) {
        return slot == otherSlot && episode == otherEpisode;
    }
}

package io.capstan.core.wire;

import io.capstan.core.transaction.KeyCover;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.StagedRead;
import io.capstan.core.transaction.Staging;
import java.util.List;

/// Encodes what belongs to the staged parts of large transactions.
public final class StagingCodecs {
    private static final int ADD = 1;
    private static final int SEAL = 2;

    private static final Codec<Long> NUMBER =
            Codec.of((number, out) -> out.varint(number), StagingCodecs::readNumber);

    private static final Codec<NumberRanges> NUMBERS =
            Codec.of(
                    (numbers, out) -> ListCodec.write(numbers.bounds(), NUMBER, out),
                    StagingCodecs::readNumbers);

    public static final Codec<Staging> STAGING =
            Codec.of(StagingCodecs::write, StagingCodecs::read);

    public static final Codec<KeyCover> COVER =
            Codec.of(
                    (cover, out) -> ListCodec.write(cover.ranges(), TransactionCodecs.RANGE, out),
                    in -> {
                        KeyCover cover = new KeyCover();
                        ListCodec.read(in, TransactionCodecs.RANGE).forEach(cover::add);
                        return cover;
                    });

    static final Codec<StagedRead> READ =
            Codec.of(
                    (read, out) -> {
                        TransactionCodecs.ATTEMPT.write(read.attempt(), out);
                        NUMBERS.write(read.excluded(), out);
                    },
                    in -> new StagedRead(TransactionCodecs.ATTEMPT.read(in), NUMBERS.read(in)));

    private StagingCodecs() {}

    private static void write(Staging staging, WireWriter out) {
        switch (staging) {
            case Staging.Add add -> ListCodec.write(add.numbers(), NUMBER, out.u8(ADD));
            case Staging.Seal seal ->
                    NUMBERS.write(seal.undone(), out.u8(SEAL).varint(seal.rowsPerStep()));
        }
    }

    private static Staging read(WireReader in) {
        int kind = in.u8();
        if (kind == ADD) return new Staging.Add(ListCodec.read(in, NUMBER));
        if (kind != SEAL) throw new MalformedDataException("unknown kind of staging: " + kind);
        int rowsPerStep = in.varintAsInt();
        return new Staging.Seal(NUMBERS.read(in), rowsPerStep);
    }

    private static long readNumber(WireReader in) {
        long number = in.varint();
        if (number < 0) throw new MalformedDataException("a write has a negative number");
        return number;
    }

    private static NumberRanges readNumbers(WireReader in) {
        List<Long> bounds = ListCodec.read(in, NUMBER);
        for (int i = 1; i < bounds.size(); i++)
            if (bounds.get(i - 1) >= bounds.get(i))
                throw new MalformedDataException("the numbers of writes do not ascend");
        return new NumberRanges(bounds);
    }
}

package io.capstan.sql.type;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Bob Jenkins's lookup3 hash, with the results of PostgreSQL on a little-endian machine. Stored
/// rows lie in the partitions that it has chosen: never change it.
public final class Lookup3 {
    private static final int START = 0x9e3779b9 + 3923095;
    private static final int WORDS = 3;
    private static final int BLOCK_BYTES = WORDS * Integer.BYTES;
    private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
    private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

    private Lookup3() {}

    /// With the seed 0, the lower half is the hash of 32 bits.
    public static long hash(byte[] bytes, long seed) {
        ByteBuffer input =
                ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + BLOCK_BYTES))
                        .order(ByteOrder.LITTLE_ENDIAN);
        int[] state = new int[WORDS];
        Arrays.fill(state, START + bytes.length);
        if (seed != 0) {
            state[0] += (int) (seed >>> Integer.SIZE);
            state[1] += (int) seed;
            mix(state);
        }
        for (int block = 0; block < bytes.length / BLOCK_BYTES; block++) {
            for (int i = 0; i < WORDS; i++) state[i] += input.getInt();
            mix(state);
        }
        state[0] += input.getInt();
        state[1] += input.getInt();
        state[2] += input.getInt() << Byte.SIZE;
        return finish(state);
    }

    private static void mix(int[] state) {
        for (int i = 0; i < MIX_ROTATIONS.length; i++) {
            int previous = state[(i + 2) % WORDS];
            state[i % WORDS] =
                    (state[i % WORDS] - previous) ^ Integer.rotateLeft(previous, MIX_ROTATIONS[i]);
            state[(i + 2) % WORDS] += state[(i + 1) % WORDS];
        }
    }

    private static long finish(int[] state) {
        for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
            int previous = state[(i + 1) % WORDS];
            state[(i + 2) % WORDS] =
                    (state[(i + 2) % WORDS] ^ previous)
                            - Integer.rotateLeft(previous, FINAL_ROTATIONS[i]);
        }
        return (long) state[1] << Integer.SIZE | Integer.toUnsignedLong(state[2]);
    }
}

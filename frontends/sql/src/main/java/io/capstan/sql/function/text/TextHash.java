package io.capstan.sql.function.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// `hashtext`, with which applications turn names into keys of advisory locks. It is Bob Jenkins's
/// lookup3 hash, with the results of PostgreSQL on a little-endian machine.
final class TextHash {
    private static final int SEED = 0x9e3779b9 + 3923095;
    private static final int WORDS = 3;
    private static final int BLOCK_BYTES = WORDS * Integer.BYTES;
    private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
    private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

    private TextHash() {}

    static long of(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer input =
                ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + BLOCK_BYTES))
                        .order(ByteOrder.LITTLE_ENDIAN);
        int[] state = new int[WORDS];
        Arrays.fill(state, SEED + bytes.length);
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

    private static int finish(int[] state) {
        for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
            int previous = state[(i + 1) % WORDS];
            state[(i + 2) % WORDS] =
                    (state[(i + 2) % WORDS] ^ previous)
                            - Integer.rotateLeft(previous, FINAL_ROTATIONS[i]);
        }
        return state[2];
    }
}

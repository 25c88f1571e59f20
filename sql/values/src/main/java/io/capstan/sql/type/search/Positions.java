package io.capstan.sql.type.search;

import java.util.Arrays;

/// The places of a lexeme in a document. Each is an `int` with the weight (3 for A to 0 for D)
/// above the 14 bits of the position, as in the binary format.
public final class Positions {
    /// Later words all get this position.
    public static final int MAX_POSITION = (1 << 14) - 1;

    /// Further places of one lexeme are dropped.
    public static final int MAX_COUNT = 256;

    public static final int[] NONE = {};

    private Positions() {}

    public static int of(long position, int weight) {
        return weight << 14 | (int) Math.min(position, MAX_POSITION);
    }

    public static int position(int place) {
        return place & MAX_POSITION;
    }

    public static int weight(int place) {
        return place >> 14;
    }

    public static char letter(int weight) {
        return (char) ('D' - weight);
    }

    /// -1 if the character names no weight.
    public static int weightOf(int letter) {
        return "dcba".indexOf(letter >= 'A' && letter <= 'D' ? letter + ('a' - 'A') : letter);
    }

    /// Sorts by position and keeps the highest weight of each.
    public static int[] normalize(int[] places) {
        int[] sorted = new int[places.length];
        Arrays.setAll(sorted, i -> position(places[i]) << 2 | weight(places[i]));
        Arrays.sort(sorted);
        int count = 0;
        for (int i = 0; i < sorted.length && count < MAX_COUNT; i++) {
            if (i + 1 == sorted.length || sorted[i + 1] >> 2 != sorted[i] >> 2)
                sorted[count++] = of(sorted[i] >> 2, sorted[i] & 3);
        }
        return Arrays.copyOf(sorted, count);
    }
}

package io.capstan.sql.function;

/// The repeatable numbers of one session. They are those of PostgreSQL: xoroshiro128\*\*, seeded by
/// SplitMix64 (Blackman and Vigna, *Scrambled linear pseudorandom number generators*).
public final class SeededRandom {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private long first;
    private long second;

    public boolean hasSeed() {
        return first != 0 || second != 0;
    }

    /// The seed is between -1 and 1.
    public void setSeed(double seed) {
        long bits = (long) (((1L << 52) - 1) * seed);
        first = mix(bits + GOLDEN_RATIO);
        second = mix(bits + GOLDEN_RATIO + GOLDEN_RATIO);
    }

    public double next() {
        long result = Long.rotateLeft(first * 5, 7) * 9;
        long both = first ^ second;
        first = Long.rotateLeft(first, 24) ^ both ^ (both << 16);
        second = Long.rotateLeft(both, 37);
        return (double) (result >>> 12) * 0x1p-52;
    }

    private static long mix(long state) {
        long once = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
        long twice = (once ^ (once >>> 27)) * 0x94D049BB133111EBL;
        return twice ^ (twice >>> 31);
    }
}

package io.capstan.sql.function;

/// The repeatable numbers of one session. They are those of PostgreSQL: xoroshiro128\*\*, seeded by
/// SplitMix64 (Blackman and Vigna, *Scrambled linear pseudorandom number generators*).
public final class SeededRandom {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    public record State(long first, long second) {}

    private State state = new State(0, 0);

    public State state() {
        return state;
    }

    public void restore(State earlier) {
        state = earlier;
    }

    public boolean hasSeed() {
        return state.first != 0 || state.second != 0;
    }

    /// The seed is between -1 and 1.
    public void setSeed(double seed) {
        long bits = (long) (((1L << 52) - 1) * seed);
        state = new State(mix(bits + GOLDEN_RATIO), mix(bits + GOLDEN_RATIO + GOLDEN_RATIO));
    }

    public double next() {
        long result = Long.rotateLeft(state.first * 5, 7) * 9;
        long both = state.first ^ state.second;
        state =
                new State(
                        Long.rotateLeft(state.first, 24) ^ both ^ (both << 16),
                        Long.rotateLeft(both, 37));
        return (double) (result >>> 12) * 0x1p-52;
    }

    private static long mix(long state) {
        long once = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
        long twice = (once ^ (once >>> 27)) * 0x94D049BB133111EBL;
        return twice ^ (twice >>> 31);
    }
}

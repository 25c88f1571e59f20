package io.capstan.lua.library;

/// The generator of `math.random` in one run: POSIX's `lrand48`, which Redis uses too, so a script
/// that sets the seed gets the same numbers.
public final class RandomNumbers {
    private static final long MASK = (1L << 48) - 1;

    private long state;

    /// Mixes the seed, because hosts count theirs up and the first numbers would show that.
    public RandomNumbers(long seed) {
        long mixed = (seed ^ (seed >>> 32)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
        state = mixed >>> 16;
    }

    void seed(int seed) {
        state = (Integer.toUnsignedLong(seed) << 16) | 0x330E;
    }

    /// At least 0, and less than 1.
    double next() {
        state = (state * 0x5DEECE66DL + 0xB) & MASK;
        return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    }
}

package io.capstan.core;

/// Tests whether the calling thread has stack to spare, before work that an overflow would leave
/// half done.
@Internal
public final class StackRoom {
    private static final int FRAMES_PER_KILOBYTE = 10;

    private StackRoom() {}

    public static boolean hasKilobytes(int wanted) {
        try {
            return probe(wanted * FRAMES_PER_KILOBYTE, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10) != 0;
        } catch (StackOverflowError e) {
            return false;
        }
    }

    /// The arguments are needed after the call, so a compiled frame is large too.
    private static long probe(
            int frames,
            long a,
            long b,
            long c,
            long d,
            long e,
            long f,
            long g,
            long h,
            long i,
            long j) {
        if (frames == 0) return a;
        long inner = probe(frames - 1, b, c, d, e, f, g, h, i, j, a);
        return ((((inner * a + b) * c + d) * e + f) * g + h) * i + j | 1;
    }
}

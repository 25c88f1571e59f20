package io.capstan.cli.doctor;

import java.util.Locale;

/// Formats byte sizes for people.
final class ByteSizeText {
    private static final long GIB = 1L << 30;

    private ByteSizeText() {}

    static String of(long bytes) {
        return bytes >= GIB
                ? String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB)
                : String.format(Locale.ROOT, "%d MiB", bytes >> 20);
    }
}

package io.capstan.sql.session.setting;

import java.util.List;

/// What a plain number means for a setting, and the other units in which it can be given.
///
/// @param size in the smallest of `family`
/// @param family from the smallest to the largest
record Unit(String name, long size, List<Unit> family) {
    private static final List<Unit> MEMORY =
            List.of(
                    of("B", 1),
                    of("kB", 1L << 10),
                    of("MB", 1L << 20),
                    of("GB", 1L << 30),
                    of("TB", 1L << 40));

    private static final List<Unit> TIME =
            List.of(
                    of("us", 1),
                    of("ms", 1000),
                    of("s", 1_000_000),
                    of("min", 60_000_000),
                    of("h", 3_600_000_000L),
                    of("d", 86_400_000_000L));

    static final Unit NONE = of("", 1);
    static final Unit KILOBYTES = new Unit("kB", 1 << 10, MEMORY);
    static final Unit BLOCKS = new Unit("8kB", 8 << 10, MEMORY);
    static final Unit MILLISECONDS = new Unit("ms", 1000, TIME);
    static final Unit SECONDS = new Unit("s", 1_000_000, TIME);

    private static Unit of(String name, long size) {
        return new Unit(name, size, List.of());
    }
}

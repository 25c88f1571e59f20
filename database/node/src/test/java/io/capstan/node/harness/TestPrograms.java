package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardPrograms;

/// The shard programs that test nodes know.
public final class TestPrograms {
    /// Appends `+` to the row that the argument names, and returns its new value.
    public static final int APPEND = 1_000;

    /// Returns the value of the row that the argument names.
    public static final int GET = 1_001;

    /// Writes that row, and then throws unless its partition has a row `ok`.
    public static final int THROW = 1_002;

    public static final ShardPrograms ALL =
            ShardPrograms.BUILT_IN
                    .with(APPEND, TestPrograms::append)
                    .with(GET, (key, rows) -> rows.value(key).orElse(Bytes.EMPTY))
                    .with(
                            THROW,
                            (key, rows) -> {
                                append(key, rows);
                                return rows.value(Partitions.prefixOf(key).concat(Bytes.utf8("ok")))
                                        .orElseThrow();
                            });

    private TestPrograms() {}

    private static Bytes append(Bytes key, ProgramRows rows) {
        Bytes value = rows.value(key).orElse(Bytes.EMPTY).concat(Bytes.utf8("+"));
        rows.put(key, value);
        return value;
    }
}

package io.capstan.core.policy;

import io.capstan.core.version.ConflictRule;

/// Checks the options of a table with `conflict=cells`.
final class CellOptions {
    private CellOptions() {}

    static ConflictRule checked(OptionValues given) {

        if (!given.value("partitioning").orElse("").equals("prefix"))
            throw new InvalidOptionException(
                    "conflict=cells keeps the rows of a partition together and in order",
                    "partitioning=prefix");
        if (!given.value("ttl").orElse("none").equals("none"))
            throw new InvalidOptionException(
                    "with conflict=cells each cell has its own lifetime", "ttl=none");
        if (given.isOn("sloppy"))
            throw new InvalidOptionException(
                    "this release does not support spares with conflict=cells", "sloppy=off");
        return ConflictRule.CELLS;
    }
}

package io.capstan.sql.binder;

import io.capstan.sql.function.Volatility;

/// What a statement may call, itself or through its target.
///
/// @param routines any that a user has defined
/// @param unbatchable a function that can tell whether rows are processed one by one
/// @param snapshotReaders a stable routine or a built-in function that reads stored data
/// @param volatileQueries a subquery or an item of FROM that can give other rows each time
public record CalledFunctions(
        boolean routines,
        boolean stableRoutines,
        boolean volatileRoutines,
        boolean unbatchable,
        boolean snapshotReaders,
        boolean volatileQueries) {
    static final CalledFunctions NONE =
            new CalledFunctions(false, false, false, false, false, false);
    static final CalledFunctions UNBATCHABLE =
            new CalledFunctions(false, false, false, true, false, false);
    static final CalledFunctions SNAPSHOT_READER =
            new CalledFunctions(false, false, false, false, true, false);
    static final CalledFunctions VOLATILE_QUERY =
            new CalledFunctions(false, false, false, false, false, true);

    static CalledFunctions routine(Volatility volatility) {
        boolean isVolatile = volatility == Volatility.VOLATILE;
        boolean isStable = volatility == Volatility.STABLE;
        return new CalledFunctions(true, isStable, isVolatile, isVolatile, isStable, false);
    }

    CalledFunctions and(CalledFunctions other) {
        return new CalledFunctions(
                routines || other.routines,
                stableRoutines || other.stableRoutines,
                volatileRoutines || other.volatileRoutines,
                unbatchable || other.unbatchable,
                snapshotReaders || other.snapshotReaders,
                volatileQueries || other.volatileQueries);
    }
}

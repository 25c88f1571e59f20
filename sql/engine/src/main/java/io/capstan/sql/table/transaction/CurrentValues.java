package io.capstan.sql.table.transaction;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What `currval` and `lastval` return in one session. Checkpoints share it, so a change gives a
/// new one; arrays keep that copy cheap.
public final class CurrentValues {
    static final CurrentValues NONE = new CurrentValues(new int[0], new long[0], 0);

    private final int[] oids;
    private final long[] values;

    /// The sequence of the last `nextval`; 0 before the first.
    final int lastOid;

    private CurrentValues(int[] oids, long[] values, int lastOid) {
        this.oids = oids;
        this.values = values;
        this.lastOid = lastOid;
    }

    @Nullable Long of(int oid) {
        int place = placeOf(oid);
        return place < oids.length ? values[place] : null;
    }

    CurrentValues with(int oid, long value, int newLastOid) {
        int place = placeOf(oid);
        int[] newOids = oids;
        if (place == oids.length) {
            newOids = Arrays.copyOf(oids, place + 1);
            newOids[place] = oid;
        }
        long[] newValues = Arrays.copyOf(values, newOids.length);
        newValues[place] = value;
        return new CurrentValues(newOids, newValues, newLastOid);
    }

    private int placeOf(int oid) {
        int place = 0;
        while (place < oids.length && oids[place] != oid) place++;
        return place;
    }
}

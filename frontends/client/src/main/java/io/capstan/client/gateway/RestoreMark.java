package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;

/// The row of CQL's schema with which a restore has the indexes rebuilt. A table and its index are
/// saved at different times, so a restored index may lack entries.
///
/// While the row exists, no gateway reads an index. Once it says that all rows are back, a gateway
/// replaces every index by an empty one, and deletes the row.
@Internal
public final class RestoreMark {
    public static final String TABLE = "cql-schema";

    /// It lies among the rows of the nodes: gateways of all releases follow those, and no restore
    /// overwrites them.
    public static final Bytes KEY = Bytes.utf8("nrestore");

    /// The value from before the first restored row.
    public static final Bytes BEGUN = Bytes.ofLong(0);

    private RestoreMark() {}

    /// The value after the last restored row. `unique` tells this restore from others.
    public static Bytes finished(long unique) {
        return Bytes.ofLong(1).concat(Bytes.ofLong(unique));
    }
}

package io.capstan.transfer.write;

import io.capstan.core.Bytes;
import io.capstan.transfer.row.RowJson;

/// A row that the form of a file cannot hold. The message names its key and says what can.
public final class UnrepresentableRow extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnrepresentableRow(Bytes key, String problem) {
        super("the row " + RowJson.writeKey(key) + " " + problem, null, false, false);
    }
}

package io.capstan.kernel.protocol;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;

/// Collects the rows that a command writes. All get the command's stamp.
public interface RowWrites {
    void put(Bytes key, Bytes value, Expiry expiry);

    void delete(Bytes key);
}

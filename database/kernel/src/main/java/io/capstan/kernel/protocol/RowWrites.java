package io.capstan.kernel.protocol;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.PackedPuts;

/// Collects the rows that a command writes. All get the command's stamp.
public interface RowWrites {
    void put(Bytes key, Bytes value, Expiry expiry);

    default void putAll(PackedPuts puts) {
        for (int i = 0; i < puts.size(); i++) put(puts.key(i), puts.value(i), Expiry.NONE);
    }

    void delete(Bytes key);
}

package io.capstan.core.crdt;

import java.util.Locale;

/// The type of a key or of a field. The order is part of the stored format, and [Place] needs `MAP`
/// to be the last.
enum CrdtType {
    COUNTER,
    REGISTER,
    SET,
    MAP;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.capstan.core.crdt;

import java.util.Locale;

/// The type of a key or of a field. [Place] needs `MAP` to be the last.
enum CrdtType {
    COUNTER(0),
    REGISTER(1),
    SET(2),
    MAP(3);

    /// In the store.
    final int number;

    CrdtType(int number) {
        this.number = number;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

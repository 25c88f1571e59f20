package io.capstan.cql.store;

/// CQL's consistency levels. The ordinal is the code in the protocol.
public enum Level {
    ANY,
    ONE,
    TWO,
    THREE,
    QUORUM,
    ALL,
    LOCAL_QUORUM,
    EACH_QUORUM,
    SERIAL,
    LOCAL_SERIAL,
    LOCAL_ONE;

    public boolean isSerial() {
        return this == SERIAL || this == LOCAL_SERIAL;
    }
}

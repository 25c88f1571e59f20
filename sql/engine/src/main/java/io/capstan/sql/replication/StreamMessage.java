package io.capstan.sql.replication;

import io.capstan.core.Bytes;

/// One message of `pgoutput`.
public record StreamMessage(long position, int transactionId, Bytes data) {
    /// That of the messages which describe a table or type.
    static final long NO_POSITION = 0;

    public boolean isCommit() {
        return data.at(0) == 'C';
    }
}

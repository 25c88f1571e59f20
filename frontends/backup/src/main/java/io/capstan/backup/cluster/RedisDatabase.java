package io.capstan.backup.cluster;

import io.capstan.client.Requests;
import io.capstan.client.net.Table;
import io.capstan.core.request.Command;
import io.capstan.kernel.program.RedisFlush;

/// A database of Redis that a restore changes while its clients may be connected.
public record RedisDatabase(Table table) {
    /// Empties one in memory. If it were dropped, a client's next command would create it as a
    /// durable one.
    public void flush() {
        BlockingRequests.await(
                table.command(new Command.Program(Requests.UNNUMBERED, RedisFlush.CALL)));
    }
}

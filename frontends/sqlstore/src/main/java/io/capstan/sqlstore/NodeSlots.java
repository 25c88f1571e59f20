package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.sql.store.Slots;

/// The slots of this process. Many threads call it at once.
final class NodeSlots implements Slots {
    /// They take 1 MiB. A new one pushes out the one at its place.
    private static final int MAX_TICKETS = 1 << 17;

    private static final int NUMBER_BYTES = 3;

    private final ClientRuntime runtime;
    private final Bytes tag;
    private long[] tickets = {};
    private long number;

    NodeSlots(ClientRuntime runtime, String node) {
        this.runtime = runtime;
        tag = Slots.tagOf(node);
    }

    @Override
    public synchronized Bytes newSlot() {
        if (number == 0) number = runtime.randomLong() ^ runtime.wallMillis();
        return tag.concat(Bytes.ofLong(++number).slice(Long.BYTES - NUMBER_BYTES, Long.BYTES));
    }

    @Override
    public synchronized void keepTicket(long ticket) {
        if (tickets.length == 0) tickets = new long[MAX_TICKETS];
        tickets[Math.floorMod(ticket, MAX_TICKETS)] = ticket;
    }

    @Override
    public synchronized boolean takeTicket(long ticket) {
        int place = Math.floorMod(ticket, MAX_TICKETS);
        if (tickets.length == 0 || tickets[place] != ticket) return false;
        tickets[place] = 0;
        return true;
    }
}

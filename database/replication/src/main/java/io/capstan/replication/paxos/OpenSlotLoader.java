package io.capstan.replication.paxos;

import io.capstan.core.Invariant;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;

/// Reads the slots that are not known to be chosen back into memory after a restart. Until it is
/// done the replica ignores all messages, since it could neither report nor detach these slots.
final class OpenSlotLoader {
    private final PaxosState state;
    private List<Entry> loaded = new ArrayList<>();
    private long ticket;

    OpenSlotLoader(PaxosState state) {
        this.state = state;
    }

    void start() {
        if (state.commit < state.log.lastIndex()) fetch(state.commit + 1);
    }

    boolean isLoading() {
        return ticket != 0;
    }

    private void fetch(long from) {
        ticket =
                state.out.fetch(
                        new FetchRequest.Entries(
                                from, state.log.lastIndex() + 1, state.options.maxAppendBytes()));
    }

    /// Returns whether the ticket was ours.
    boolean fetched(long answered, FetchResult answer) {
        if (answered != ticket) return false;
        ticket = 0;
        if (!(answer instanceof FetchResult.Entries(List<Entry> entries)))
            throw Invariant.violation("the open slots of %s cannot be read: %s", state.log, answer);
        loaded.addAll(entries);
        if (loaded.getLast().index() < state.log.lastIndex()) {
            fetch(loaded.getLast().index() + 1);
        } else {
            state.log.restore(loaded);
            loaded = new ArrayList<>();
        }
        return true;
    }
}

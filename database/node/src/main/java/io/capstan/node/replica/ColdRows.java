package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.Readers;
import io.capstan.node.actor.ActorOutbox.Step;
import io.capstan.transaction.participant.ParticipantContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Keeps a replica's lookups by key from making the event loop wait for the disk. A read or an
/// entry that needs a row which is not in memory waits until another thread has fetched it. To a
/// read that is only a slower network, and to an entry a slower store.
final class ColdRows {
    /// Longer lists mostly have neighbouring rows, which are read without the cache.
    private static final int MAX_KEYS = 127;

    /// A replica that catches up gets more entries at once than the store's cache may hold rows.
    private static final int MAX_KEYS_OF_ENTRIES = 2_048;

    /// The rows of entries are fetched side by side, in jobs of about this many.
    private static final int KEYS_PER_JOB = 16;

    private final ParticipantContext context;
    private final TreeSet<Long> waitingEntries = new TreeSet<>();

    ColdRows(ParticipantContext context) {
        this.context = context;
    }

    /// Whether the request waits. `then` gets it later, unless it has been answered by then.
    boolean delays(Request request, Consumer<Request> then) {
        List<Bytes> keys =
                switch (request.operation()) {
                    case Query.Get get -> get.keys();
                    case TransactionQuery.Read read
                            when read.target() instanceof RowsToRead.Keys wanted ->
                            wanted.keys();
                    default -> List.of();
                };
        return keys.size() <= MAX_KEYS
                && fetches(
                        keys,
                        () -> {
                            if (context.isAwaited(request)) then.accept(request);
                        });
    }

    /// Fetches the rows that these entries check. `resume` runs whenever some of them stop waiting.
    void prepareFor(List<Step> entries, Runnable resume) {
        int left = MAX_KEYS_OF_ENTRIES;
        for (int next = 0; next < entries.size() && left > 0; ) {
            long first = entries.get(next).index();
            List<Bytes> keys = new ArrayList<>();
            while (next < entries.size() && keys.size() < KEYS_PER_JOB)
                if (entries.get(next++) instanceof Step.Apply entry)
                    addCheckedKeys(entry.command(), keys);
            left -= keys.size();
            Runnable fetched =
                    () -> {
                        waitingEntries.remove(first);
                        resume.run();
                    };
            if (fetches(keys, fetched)) waitingEntries.add(first);
        }
    }

    private static void addCheckedKeys(Command command, List<Bytes> keys) {
        if (command instanceof TransactionCommand step && step.rows().keyReads().size() <= MAX_KEYS)
            step.rows().keyReads().forEach(read -> keys.add(read.key()));
        else if (command instanceof Command.ConditionalWrite write
                && write.conditions().size() <= MAX_KEYS)
            write.conditions().forEach(condition -> keys.add(condition.key()));
    }

    boolean delays(Step entry) {
        return !waitingEntries.isEmpty() && entry.index() >= waitingEntries.first();
    }

    private boolean fetches(List<Bytes> keys, Runnable then) {
        if (keys.isEmpty()
                || !context.canStartRead()
                || context.store().shard().equals(ShardId.SYSTEM)) return false;
        Optional<Readers.Job> job = context.store().rows().fetch(keys);
        job.ifPresent(fetch -> context.startRead(fetch, _ -> then.run()));
        return job.isPresent();
    }
}

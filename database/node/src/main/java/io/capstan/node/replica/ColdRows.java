package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.Readers;
import io.capstan.node.actor.ActorOutbox.Step;
import io.capstan.storage.shard.ColdReads;
import io.capstan.storage.shard.ShardRows;
import io.capstan.transaction.participant.ParticipantContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a replica's reads from making the event loop wait for the disk. A read or an entry that
/// needs a row which is not in memory waits until another thread has fetched it. To a read that is
/// only a slower network, and to an entry a slower store.
final class ColdRows {
    /// Longer lists mostly have neighbouring rows, which are read without the cache.
    private static final int MAX_KEYS = 127;

    /// A replica that catches up gets more entries at once than the store's cache may hold rows.
    private static final int MAX_KEYS_OF_ENTRIES = 2_048;

    /// The rows of entries are fetched side by side, in jobs of about this many.
    private static final int KEYS_PER_JOB = 16;

    /// Trying what a program, a merge or the check of a page reads doubles its cost. So that is
    /// done for every entry only while one of the last so many has needed the disk.
    private static final int TRIED_AFTER_MISS = 1_024;

    /// Otherwise it is done for one entry in so many.
    private static final int TRIED_ONE_IN = 31;

    private static final int ENTRIES_PER_JOB = 4;

    /// Further scans wait for the disk on the loop.
    private static final int MAX_WAITING_SCANS = 32;

    private final ParticipantContext context;
    private int waitingScans;
    private int triesLeft = TRIED_ONE_IN;

    /// For each job, the index of its first entry.
    private final PriorityQueue<Long> waitingEntries = new PriorityQueue<>();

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
        if (context.store().rows().coldReads().arePossible()) prepareOtherReads(entries, resume);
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

    private void prepareOtherReads(List<Step> entries, Runnable resume) {
        ShardRows rows = context.store().rows();
        TreeMap<Long, ColdReads.Read> missed = new TreeMap<>();
        long left = MAX_KEYS_OF_ENTRIES;
        for (Step step : entries) {
            if (triesLeft == 0 && step.index() % TRIED_ONE_IN != 0) continue;
            if (left <= 0 || !context.mayFetch()) break;
            triesLeft = Math.max(0, triesLeft - 1);
            ColdReads.Read read =
                    step instanceof Step.Apply entry
                            ? rows.coldReads()
                                    .of(entry.command(), entry.stamp(), context.programs())
                            : null;
            if (read == null) continue;
            Optional<Long> cost = costInMemory(read, rows);
            left -= 1 + cost.orElse(0L);
            if (cost.isPresent()) continue;
            triesLeft = TRIED_AFTER_MISS;
            missed.put(step.index(), read);
            if (missed.size() == ENTRIES_PER_JOB) fetchAndClear(missed, resume);
        }
        if (!missed.isEmpty()) fetchAndClear(missed, resume);
    }

    private static Optional<Long> costInMemory(ColdReads.Read read, ShardRows rows) {
        try {
            return rows.coldReads().inMemory(() -> read.beginningFrom(rows));
        } catch (Invariant.Violation | MalformedDataException _) {
            // Only applying the entry may stop the replica.
            return Optional.of(0L);
        }
    }

    private void fetchAndClear(SortedMap<Long, ColdReads.Read> missed, Runnable resume) {
        long first = missed.firstKey();
        List<ColdReads.Read> reads = List.copyOf(missed.values());
        missed.clear();
        waitingEntries.add(first);
        context.startRead(
                context.store()
                        .rows()
                        .coldReads()
                        .fetch(copy -> reads.stream().mapToLong(read -> read.from(copy)).sum()),
                _ -> {
                    waitingEntries.remove(first);
                    resume.run();
                });
    }

    /// Empty if the rows are on the disk. `again` runs once they are fetched.
    Optional<FetchResult> read(FetchRequest wanted, Runnable again) {
        return context.readOrFetch(
                () -> context.store().rows().read(wanted),
                cold -> cold.fetch(copy -> copy.read(wanted)),
                again);
    }

    /// The same for a scan. No turn counts the bytes of those that have waited, so they are few.
    Optional<NodeOutcome> read(Query.Scan scan, Runnable again) {
        if (waitingScans >= MAX_WAITING_SCANS) return Optional.of(context.read(scan));
        Optional<NodeOutcome> page =
                context.readOrFetch(
                        () -> context.read(scan),
                        cold -> cold.fetch(scan),
                        () -> {
                            waitingScans--;
                            again.run();
                        });
        if (page.isEmpty()) waitingScans++;
        return page;
    }

    private static void addCheckedKeys(Command command, List<Bytes> keys) {
        if (command instanceof TransactionCommand step && step.rows().keyReads().size() <= MAX_KEYS)
            step.rows().keyReads().forEach(read -> keys.add(read.key()));
        else if (command instanceof Command.ConditionalWrite write
                && write.conditions().size() <= MAX_KEYS)
            write.conditions().forEach(condition -> keys.add(condition.key()));
    }

    boolean delays(Step entry) {
        return context.store().programs().longEntry().isRunning()
                || (!waitingEntries.isEmpty() && entry.index() >= waitingEntries.element());
    }

    /// Whether the next entry waits for another thread to run its program. `resume` runs after
    /// that.
    boolean runsAhead(@Nullable Step next, Runnable resume) {
        return next instanceof Step.Apply entry
                && entry.command() instanceof Command.Program program
                && context.store()
                        .programs()
                        .longEntry()
                        .delays(
                                program,
                                entry.stamp(),
                                context.programs(),
                                (job, ended) ->
                                        context.startRead(
                                                job,
                                                _ -> {
                                                    ended.run();
                                                    resume.run();
                                                }));
    }

    private boolean fetches(List<Bytes> keys, Runnable then) {
        if (keys.isEmpty() || !context.mayFetch()) return false;
        Optional<Readers.Job> job = context.store().rows().fetch(keys);
        job.ifPresent(fetch -> context.startRead(fetch, _ -> then.run()));
        return job.isPresent();
    }
}

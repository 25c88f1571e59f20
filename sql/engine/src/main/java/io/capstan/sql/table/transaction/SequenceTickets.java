package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.layout.TicketRange;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.store.KvTickets;
import io.capstan.sql.store.KvTransaction;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Gives a session single values of a sequence, most of them without a commit.
///
/// The session takes a [ticket][KvTickets] from the counter's leader. If the counter has a
/// [TicketRange] that covers it, that gives the value. Otherwise the session commits a longer or a
/// new range. The range of a busy sequence reaches ahead of the tickets.
///
/// Invariants
/// 1. A value belongs to at most one ticket, and is durable before it is used. A new leader has
///    another series, and so skips the rest of the range.
/// 2. Values ascend over all nodes, as tickets and ranges do.
/// 3. Every other write of the counter, such as that of `setval`, removes the range.
final class SequenceTickets {
    /// A range reaches ahead only after this many values, so a sequence that is seldom used has no
    /// gap after a restart.
    private static final long QUIET_VALUES = 128;

    /// It reaches ahead by this share of its values so far, and never takes more than this share of
    /// those that are left.
    private static final long SHARE_OF_USED = 16;

    private static final long SHARE_OF_LEFT = 1_024;

    private static final long MIN_AHEAD = 32;
    private static final long MAX_AHEAD = 1_024;

    /// After so many tickets that a later one has overtaken, the session does without.
    private static final int MAX_TRIES = 3;

    /// A sequence with fewer values uses no tickets. Its users expect to reach its end, where a new
    /// range replaces one whose tickets are still on their way, and their values are skipped.
    private static final long MIN_VALUES = 1 << 20;

    private record Uncovered(SequenceDefinition sequence, KvTickets ticket) {}

    private final Database database;
    private final CounterRows counters;

    /// What the event loop has left for a thread.
    private @Nullable Uncovered uncovered;

    SequenceTickets(CounterRows counters) {
        this.counters = counters;
        database = counters.database();
    }

    void endStatement() {
        uncovered = null;
    }

    /// Empty if the caller must advance the counter itself. On the event loop the request goes
    /// through `open`.
    OptionalLong next(SequenceDefinition sequence, @Nullable KvTransaction open) {
        if (isShort(sequence.options())) return OptionalLong.empty();
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            KvTickets ticket = takeOne(sequence, open).orElse(null);
            if (ticket == null) break;
            TicketRange range = TicketRange.in(ticket.row(), ticket.series());
            if (!gives(range, sequence, ticket)) {
                uncovered = new Uncovered(sequence, ticket);
                database.waitLimit().requireThread();
                uncovered = null;
                if (range != null && !range.fits(sequence.options())) {
                    returnFrom(sequence, ticket, 1);
                    break;
                }
                range = commitRange(sequence, ticket);
            }
            if (range == null) break;
            if (!gives(range, sequence, ticket)) continue;
            Invariant.check(
                    range.series().equals(ticket.series()),
                    "a ticket of another leader gets a value");

            return OptionalLong.of(range.valueOf(ticket.first()));
        }
        return OptionalLong.empty();
    }

    private static boolean isShort(SequenceDefinition.Options options) {
        long first = options.increment() > 0 ? options.min() : options.max();
        return SequenceCounter.valuesAfter(first, options, MIN_VALUES) < MIN_VALUES;
    }

    private Optional<KvTickets> takeOne(SequenceDefinition sequence, @Nullable KvTransaction open) {
        Uncovered earlier = uncovered;
        uncovered = null;
        if (earlier != null && earlier.sequence().equals(sequence))
            return Optional.of(earlier.ticket());
        return open != null && database.waitLimit().maySuspend()
                ? open.takeTickets(database.keyspace(), Sequences.key(sequence), 1)
                : take(sequence, 1);
    }

    private Optional<KvTickets> take(SequenceDefinition sequence, int count) {
        return database.computeSeparately(separate ->
                separate.takeTickets(database.keyspace(), Sequences.key(sequence), count));
    }

    private static boolean gives(
            @Nullable TicketRange range, SequenceDefinition sequence, KvTickets ticket) {
        return range != null && range.fits(sequence.options()) && range.covers(ticket.first());
    }

    private @Nullable TicketRange commitRange(SequenceDefinition sequence, KvTickets ticket) {
        Bytes before = counters.update(sequence, stored -> covering(sequence, stored, ticket));
        return TicketRange.in(covering(sequence, before, ticket), ticket.series());
    }

    /// The counter with a value for the ticket, unless the sequence is exhausted or its range
    /// begins later.
    private static Bytes covering(
            SequenceDefinition sequence, @Nullable Bytes stored, KvTickets ticket) {
        SequenceDefinition.Options options = sequence.options();
        long number = ticket.first();
        TicketRange range = TicketRange.in(stored, ticket.series());
        if (range != null && range.fits(options)) {
            if (number <= range.last()) return range.encode();
            long left =
                    SequenceCounter.valuesAfter(range.lastValue(), options, Integer.MAX_VALUE)
                            - (number - range.last());
            if (left >= 0)
                return range.endingAt(number + ahead(range.valuesBefore(number), left)).encode();
        }
        SequenceCounter counter = SequenceCounter.decode(sequence, stored);
        TicketRange replaced = TicketRange.in(stored);
        return counter.isExhausted(options)
                ? counter.encode()
                : new TicketRange(
                                ticket.series(),
                                number,
                                number,
                                options.increment(),
                                replaced == null ? 0 : replaced.valuesBefore(replaced.last() + 1),
                                counter.nextValue(sequence))
                        .encode();
    }

    private static long ahead(long used, long left) {
        return used < QUIET_VALUES
                ? 0
                : Math.min(
                        Math.clamp(used / SHARE_OF_USED, MIN_AHEAD, MAX_AHEAD),
                        left / SHARE_OF_LEFT);
    }

    /// The counter without the values that no ticket has taken yet.
    SequenceCounter used(SequenceDefinition sequence, @Nullable Bytes stored) {
        KvTickets next = TicketRange.in(stored) != null ? take(sequence, 0).orElse(null) : null;
        if (next == null) return SequenceCounter.decode(sequence, stored);
        TicketRange range = TicketRange.in(next.row(), next.series());
        return range != null && range.covers(next.first())
                ? counterBefore(next.first(), range)
                : SequenceCounter.decode(sequence, next.row());
    }

    /// For a counter that the caller has locked: takes the remaining tickets, so that all others
    /// wait for the lock, and returns the counter without their values.
    SequenceCounter takeRest(SequenceDefinition sequence, @Nullable Bytes locked) {
        KvTickets next = TicketRange.in(locked) != null ? take(sequence, 0).orElse(null) : null;
        TicketRange range = next == null ? null : TicketRange.in(locked, next.series());
        if (next != null && range != null && range.covers(next.first())) {
            KvTickets rest = take(sequence, (int) (range.last() - next.first() + 1)).orElseThrow();
            if (rest.series().equals(range.series()) && range.covers(rest.first()))
                return counterBefore(rest.first(), range);
        }
        return SequenceCounter.decode(sequence, locked);
    }

    private static SequenceCounter counterBefore(long ticket, TicketRange range) {
        return new SequenceCounter(range.valueOf(ticket - 1), true);
    }

    /// Gives those values back, so that a block of values can follow without a gap.
    void returnUnused(SequenceDefinition sequence) {
        take(sequence, 0).ifPresent(next -> returnFrom(sequence, next, 0));
    }

    /// Only the owner of all remaining tickets may end a range. The session has `owned` of them so
    /// far.
    private void returnFrom(SequenceDefinition sequence, KvTickets next, int owned) {
        TicketRange range = TicketRange.in(next.row(), next.series());
        if (range == null || !range.covers(next.first())) return;
        KvTickets rest = take(sequence, (int) (range.last() - next.first() + 1)).orElseThrow();
        long firstUnused = rest.first() == next.first() + owned ? next.first() : rest.first();
        if (!rest.series().equals(range.series()) || !range.covers(firstUnused)) return;
        var _ =
                database.getAndUpdate(
                        Sequences.key(sequence),
                        stored ->
                                Objects.equals(stored, next.row())
                                        ? counterBefore(firstUnused, range).encode()
                                        : stored);
    }
}

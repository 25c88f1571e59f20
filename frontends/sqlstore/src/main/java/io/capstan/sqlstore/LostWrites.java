package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.Trait;
import io.capstan.core.request.ErrorCode;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.ReadSession;
import io.capstan.sql.store.Suspension;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reports the lost writes that the node's session has seen. The session then forgets them, or
/// nobody could read their shard here until the node restarts. Many threads call it at once.
///
/// Invariant: whichever read finds a loss, each connection that is open then is told at its next
/// read of the table at a session level. So is the first connection to read it, even a later one.
final class LostWrites {
    private record Loss(
            long number, UnaryOperator<SessionToken> forgetting, AtomicBoolean isTold) {}

    /// The key of all multi-primary tables. They share one causal past, which is forgotten as a
    /// whole.
    private static final long CAUSAL_PAST = -1;

    private final CapstanClient client;
    private final AtomicLong count = new AtomicLong();
    private final Map<Long, Loss> latest = new ConcurrentHashMap<>();

    LostWrites(CapstanClient client) {
        this.client = client;
    }

    long count() {
        return count.get();
    }

    static boolean areReportedAt(Consistency level) {
        return Consistency.CAUSAL.isAtLeast(level) && !level.equals(Consistency.EVENTUAL);
    }

    static boolean hasCausalPast(Table table) {
        return table.policy().describesProtocol() && !table.policy().has(Trait.ONE_ORDER);
    }

    private static long keyOf(Table table) {
        return hasCausalPast(table) ? CAUSAL_PAST : table.id().value();
    }

    private @Nullable Loss latestOf(Table table) {
        return latest.isEmpty() ? null : latest.get(keyOf(table));
    }

    <T> T read(Table table, ReadLevel asked, Function<ReadLevel, T> read) {
        long known = count();
        ReadLevel level = tellOrFallBack(table, asked);
        try {
            T answer = read.apply(level);
            // Another read may have made the session forget just before this one was sent.
            return count() == known ? answer : read(table, asked, read);
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.HISTORY_LOST)) throw failure;
            requireThread();
            if (!level.session().carried().isNone()
                    && !findsLoss(level.withoutToken(), read)
                    && count() == known)
                throw refusal(
                        "the session token names writes that this table does not have; it is forged, or they are lost. RESET capstan.session_token reads what is there");
            throw tell(table, forget(table, known), level.session());
        }
    }

    private static boolean findsLoss(ReadLevel level, Function<ReadLevel, ?> read) {
        try {
            var _ = read.apply(level);
            return false;
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.HISTORY_LOST)) throw failure;
            return true;
        }
    }

    /// Concurrent reads find the same loss.
    private Loss forget(Table table, long known) {
        UnaryOperator<SessionToken> forgetting =
                client.forgettingOf(table.id(), hasCausalPast(table));
        Loss loss =
                latest.compute(
                        keyOf(table),
                        (_, last) ->
                                last != null && last.number() > known
                                        ? last
                                        : new Loss(
                                                count.incrementAndGet(),
                                                forgetting,
                                                new AtomicBoolean()));
        client.forgetLostWrites(forgetting);
        return loss;
    }

    private ReadLevel tellOrFallBack(Table table, ReadLevel level) {
        Loss loss = latestOf(table);
        ReadSession session = level.session();
        if (loss == null
                || !session.isOfConnection()
                || (loss.isTold().get() && session.knowsLoss(keyOf(table), loss.number())))
            return level;
        List<Consistency> levels =
                level.choice() == null ? List.of(table.defaultLevel()) : level.choice().levels();
        if (areReportedAt(levels.getLast())) throw tell(table, loss, session);
        return level.at(
                new LevelChoice(levels.stream().filter(each -> !areReportedAt(each)).toList()));
    }

    private KvException tell(Table table, Loss loss, ReadSession session) {
        requireThread();
        session.tellOfLoss(keyOf(table), loss.number(), loss.forgetting());
        if (session.isOfConnection()) loss.isTold().set(true);
        return refusal(
                "writes to "
                        + (hasCausalPast(table) ? "multi-primary tables" : "this table")
                        + " that were made or read through this node are lost, as the guarantee card allows; check the latest ones. Further statements read what has survived");
    }

    /// A statement that fails on the event loop may run again, which would hide the error.
    private void requireThread() {
        if (client.runtime().isOnLoop()) throw Suspension.NEEDS_THREAD;
    }

    private static KvException refusal(String why) {
        return new KvException(KvException.Kind.UNAVAILABLE, ErrorCode.HISTORY_LOST + ": " + why);
    }
}

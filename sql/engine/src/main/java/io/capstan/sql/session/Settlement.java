package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.HeldAccess;
import io.capstan.sql.tentative.HeldKeys;
import io.capstan.sql.tentative.HeldTransaction;
import io.capstan.sql.tentative.HeldTransactions;
import io.capstan.sql.tentative.Hold;
import io.capstan.sql.tentative.ReplayPosition;
import io.capstan.sql.tentative.ReplayRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries out an owner's decision on a held transaction, and on those that are held behind it.
/// Each of them commits by itself.
record Settlement(SessionContext context) {
    /// @param detail why it stays held, or a remark on what it has written
    record Outcome(long id, boolean isApplied, @Nullable String detail) {}

    static HeldTransaction find(Database database, long id) {
        return database.computeSeparately(transaction ->
                        new HeldTransactions(transaction, database.keyspace()).find(id))
                .orElseThrow(() -> undefined(id));
    }

    /// It has seen and will act with its user's rights, which the database's owner may lack.
    private static HeldTransaction findAsItsUser(SessionContext context, long id) {
        HeldTransaction held = find(context.database(), id);
        new HeldAccess(context.access()).requireActsFor(held.record().user());
        return held;
    }

    private static SqlException undefined(long id) {
        return SqlErrors.of(SqlState.UNDEFINED_OBJECT, "no transaction with id %s is held", id)
                .withHint("See the view capstan_tentative.");
    }

    /// Runs it again, and if that succeeds those behind it, without `ownValuesWin`.
    List<Outcome> retry(long id, boolean ownValuesWin) {
        List<Outcome> outcomes = new ArrayList<>();
        Set<Long> applied = new TreeSet<>();
        Database database = context.database();
        try (var replayer =
                new Replayer(
                        context.side().engine(),
                        database.store(),
                        context.policy(),
                        database.name(),
                        () -> false,
                        context.access().isSuperuser())) {
            HeldTransaction first = settleable(findAsItsUser(context, id));
            for (Map.Entry<Long, SortedSet<Long>> each : behindOf(first).entrySet()) {
                context.deadline().check();
                if (each.getKey() != id && !isReleased(each.getValue(), applied)) continue;
                HeldTransaction held = find(database, each.getKey());
                if (!new HeldAccess(context.access()).actsFor(held.record().user())) continue;
                outcomes.add(retry(replayer, held, ownValuesWin && held.id() == id));
                if (outcomes.getLast().isApplied()) applied.add(each.getKey());
            }
        }
        return outcomes;
    }

    /// Nothing would hold one that is also behind a discarded transaction, so it waits for a
    /// decision of its own.
    private boolean isReleased(SortedSet<Long> behind, Set<Long> applied) {
        return !Collections.disjoint(behind, applied)
                && compute(all ->
                        behind.stream()
                                .allMatch(id -> applied.contains(id) || all.find(id).isPresent()));
    }

    private Outcome retry(Replayer replayer, HeldTransaction held, boolean ownValuesWin) {
        HeldKeys earlier = compute(all -> all.keysBefore(held.id(), held.slot(), held.episode()));
        Replayer.Claim claim =
                transaction -> {
                    var _ = transaction.verifier().lockOther(StorageKeys.HELD_TOTALS);
                    return new HeldTransactions(transaction.store(), context.database().keyspace())
                            .remove(held.id());
                };
        return switch (replayer.run(new ReplayRules(held.record(), earlier, ownValuesWin), claim)) {
            case Replayer.Applied(Optional<String> remark) ->
                    new Outcome(
                            held.id(), true, remark.map(text -> shown(text, held)).orElse(null));
            case Replayer.Taken _ -> throw undefined(held.id());
            case Replayer.Held(Hold hold) -> {
                var _ =
                        compute(all -> {
                            boolean isHeld = all.remove(held.id());
                            if (isHeld) all.put(held.with(hold));
                            return isHeld;
                        });
                yield new Outcome(held.id(), false, shown(hold.detail(), held.with(hold)));
            }
        };
    }

    private String shown(String detail, HeldTransaction held) {
        return new HeldAccess(context.access())
                .shown(detail, held.record().user(), held.tableOids());
    }

    /// Returns the ids. The last goes first, so that an interruption leaves none without the one
    /// that it is held behind.
    List<Long> discard(long id, boolean withThoseBehind) {
        SortedSet<Long> ids = new TreeSet<>(List.of(id));
        behindOf(settleable(find(context.database(), id)))
                .forEach((other, behind) -> {
                    if (withThoseBehind && !Collections.disjoint(behind, ids)) ids.add(other);
                });
        for (long each : ids.reversed()) {
            context.deadline().check();
            var _ = compute(all -> all.remove(each));
        }
        context.policy()
                .ifPresent(policy ->
                        policy.auditSchemaChange("discarding the held transactions " + ids));
        return List.copyOf(ids);
    }

    /// Records that are not replayed yet may depend on it.
    private HeldTransaction settleable(HeldTransaction held) {
        Database database = context.database();
        ReplayPosition position =
                ReplayPosition.decode(
                        database.store()
                                .get(
                                        database.keyspace(),
                                        ReplayPosition.key(held.slot()),
                                        Consistency.LINEARIZABLE));
        if (position.episode() == held.episode() && !position.hasEnded())
            throw SqlErrors.of(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the replay of side %s has not ended",
                            held.side())
                    .withHint("Wait until the view capstan_sides shows that side as idle.");
        return held;
    }

    /// For it and the later ones of its episode, the ids that each is held behind.
    private SortedMap<Long, SortedSet<Long>> behindOf(HeldTransaction first) {
        return compute(all -> {
            SortedMap<Long, SortedSet<Long>> behind = new TreeMap<>();
            all.all()
                    .filter(held ->
                            held.id() >= first.id() && held.isOf(first.slot(), first.episode()))
                    .forEach(held -> behind.put(held.id(), held.hold().behind()));
            return behind;
        });
    }

    private <T> T compute(Function<HeldTransactions, T> work) {
        Database database = context.database();
        return database.computeSeparately(
                transaction -> work.apply(new HeldTransactions(transaction, database.keyspace())));
    }
}

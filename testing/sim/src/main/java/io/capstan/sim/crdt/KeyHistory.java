package io.capstan.sim.crdt;

import io.capstan.core.crdt.CrdtValue;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The updates of one key, and the laws for reads of it.
///
/// Every update leaves a token that no other does: an element, a register's text, or a digit of a
/// counter. Increment number `i` adds `4^i`, so digit `i` in base 4 says how often it counted.
///
/// Laws
/// 1. No read shows a token twice, or one that was never sent or was refused.
/// 2. A read that must see an acknowledged removal shows nothing that the removal had seen.
/// 3. A read that must see an acknowledged increment or addition shows it, unless a removal had
///    seen it. So a counter ends between its acknowledged and its attempted increments.
final class KeyHistory {
    static final int MAX_INCREMENTS = 31;
    static final String INCREMENT = "increment-";
    static final String ELEMENT = "element-";
    static final String TEXT = "text-";

    /// A request that leaves tokens or removes them.
    static final class Update {
        final int client;
        final SortedSet<String> added;
        final SortedSet<String> removed;

        /// Null while it is pending.
        @Nullable NodeOutcome outcome;

        Update(int client, List<String> added, List<String> removed) {
            this.client = client;
            this.added = new TreeSet<>(added);
            this.removed = new TreeSet<>(removed);
        }

        boolean isAcknowledged() {
            return outcome instanceof Outcome.Done;
        }

        boolean isRefused() {
            return outcome instanceof Refusal;
        }

        @Override
        public String toString() {
            return "client "
                    + client
                    + " added "
                    + added
                    + " and removed "
                    + removed
                    + ": "
                    + outcome;
        }
    }

    final List<Update> updates = new ArrayList<>();
    int increments;

    static long amountOf(int increment) {
        return 1L << (2 * increment);
    }

    /// How often the value shows each token.
    static SortedMap<String, Long> tokens(Optional<CrdtValue> value) {
        TreeMap<String, Long> tokens = new TreeMap<>();
        value.ifPresent(present -> collect(present, tokens));
        return tokens;
    }

    private static void collect(CrdtValue value, SortedMap<String, Long> tokens) {
        switch (value) {
            case CrdtValue.Counter(long sum) -> {
                if (sum == 0) tokens.put("a counter of 0", 1L);
                for (int digit = 0; digit <= MAX_INCREMENTS; digit++) {
                    long times = (sum >>> (2 * digit)) & 3;
                    if (times > 0) tokens.put(INCREMENT + digit, times);
                }
            }
            case CrdtValue.Register(String text) -> tokens.put(text, 1L);
            case CrdtValue.Set(var elements) -> elements.forEach(each -> tokens.put(each, 1L));
            case CrdtValue.Map(var fields) ->
                    fields.values().forEach(each -> collect(each, tokens));
            case CrdtValue.Mixed _ -> tokens.put("values of several types", 1L);
        }
    }

    /// What is wrong with a read that must see the acknowledged updates `visible`.
    Optional<String> violation(SortedMap<String, Long> shown, List<Update> visible) {
        for (String token : shown.keySet()) {
            Optional<Update> origin =
                    updates.stream().filter(each -> each.added.contains(token)).findFirst();
            if (origin.isEmpty()) return Optional.of(token + " was never sent");
            if (origin.get().isRefused())
                return Optional.of(token + " was refused: " + origin.get());
            if (shown.getOrDefault(token, 0L) > 1)
                return Optional.of(token + " counts more than once: " + origin.get());
        }
        for (Update update : visible) {
            for (String token : update.removed)
                if (shown.containsKey(token))
                    return Optional.of(token + " is back after its removal: " + update);
            for (String token : update.added)
                if (!shown.containsKey(token) && !mayBeGone(token, update))
                    return Optional.of(token + " is lost: " + update);
        }
        return Optional.empty();
    }

    private boolean mayBeGone(String token, Update origin) {
        for (Update other : updates) {
            if (other.equals(origin) || other.isRefused()) continue;
            boolean overwrites =
                    token.startsWith(TEXT)
                            && other.added.stream().anyMatch(each -> each.startsWith(TEXT));
            if (overwrites || other.removed.contains(token)) return true;
        }
        return false;
    }
}

package io.capstan.checker.causal;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/// Checks causal consistency by its definitions (Bouajjani et al. 2017, section 3): there must be a
/// partial order that contains the session orders and explains the result of every operation. It
/// tries all partial orders.
///
/// - `cc`: the result of an operation follows from some sequence of the operations before it.
/// - `ccv`: the results follow from one sequence of all operations.
/// - `cm`: as `cc`, but the sequence also explains the earlier results of the session.
final class BruteForceCausalChecker {
    private final History history;
    private final int[] rows;

    /// Bit j of row i: operation j comes before operation i in its session.
    private final int[] session;

    BruteForceCausalChecker(History history) {
        this.history = history;
        this.rows = takingPart();
        this.session = new int[rows.length];
        for (int i = 0; i < rows.length; i++) {
            for (int j = 0; j < i; j++) {
                boolean same = history.process(rows[i]) == history.process(rows[j]);
                boolean known = history.outcome(rows[j]) == OperationOutcome.OK;
                if (same && known) session[i] |= 1 << j;
            }
        }
    }

    private int[] takingPart() {
        List<Integer> taking = new ArrayList<>();
        for (int row = 0; row < history.size(); row++) {
            boolean open = history.outcome(row) == OperationOutcome.INFO && isRead(row);
            if (history.outcome(row) == OperationOutcome.OK || open) taking.add(row);
        }
        return taking.stream().mapToInt(row -> row).toArray();
    }

    private boolean isRead(int write) {
        for (int row = 0; row < history.size(); row++) {
            if (history.kind(row) == RegisterOperationKind.READ
                    && history.first(row) == history.first(write)) {
                return history.kind(write) == RegisterOperationKind.WRITE;
            }
        }
        return false;
    }

    boolean isConsistent(CausalModel model) {
        return !readsFromFuture()
                && someOrder(new int[rows.length], 1, 0, past -> explains(model, past));
    }

    /// Whether a read found a value whose write began only after the read had ended.
    private boolean readsFromFuture() {
        for (int read : rows) {
            for (int write : rows) {
                boolean later = history.invoked(write) > history.completed(read);
                boolean origin =
                        history.kind(read) == RegisterOperationKind.READ
                                && history.kind(write) == RegisterOperationKind.WRITE
                                && history.first(read) == history.first(write);
                if (later && origin) return true;
            }
        }
        return false;
    }

    private interface OrderCondition {
        boolean test(int[] past);
    }

    /// Tries for each pair (i, j) with j < i both orders and none, then tests the transitive
    /// results.
    private boolean someOrder(int[] past, int i, int j, OrderCondition explains) {
        if (i >= rows.length) {
            return isTransitive(past) && explains.test(past);
        }
        int nextI = j + 1 < i ? i : i + 1;
        int nextJ = j + 1 < i ? j + 1 : 0;
        boolean fixed = (session[i] >> j & 1) != 0;
        past[i] |= 1 << j;
        boolean found = someOrder(past, nextI, nextJ, explains);
        past[i] &= ~(1 << j);
        if (found || fixed) {
            return found;
        }
        past[j] |= 1 << i;
        found = someOrder(past, nextI, nextJ, explains);
        past[j] &= ~(1 << i);
        return found || someOrder(past, nextI, nextJ, explains);
    }

    private static boolean isTransitive(int[] past) {
        for (int i = 0; i < past.length; i++) {
            int all = past[i];
            for (int j = 0; j < past.length; j++) {
                if ((past[i] >> j & 1) != 0) all |= past[j];
            }
            if (all != past[i]) return false;
        }
        return true;
    }

    private boolean explains(CausalModel model, int[] past) {
        if (model == CausalModel.CCV) {
            return someSequence(
                    past,
                    (1 << rows.length) - 1,
                    new ArrayList<>(),
                    order -> converges(past, order));
        }
        for (int o = 0; o < rows.length; o++) {
            int last = o;
            int judged = model == CausalModel.CM ? session[o] | 1 << o : 1 << o;
            boolean explained =
                    someSequence(
                            past,
                            past[o] | 1 << o,
                            new ArrayList<>(),
                            order -> returns(order, last, judged));
            if (!explained) return false;
        }
        return true;
    }

    private interface SequenceCondition {
        boolean test(List<Integer> order);
    }

    /// Whether some sequence of these operations that respects the partial order meets the
    /// condition.
    private boolean someSequence(
            int[] past, int left, List<Integer> order, SequenceCondition test) {
        if (left == 0) {
            return test.test(order);
        }
        for (int i = 0; i < rows.length; i++) {
            boolean next = (left >> i & 1) != 0 && (past[i] & left) == 0;
            if (!next) continue;
            order.addLast(i);
            boolean passes = someSequence(past, left & ~(1 << i), order, test);
            order.removeLast();
            if (passes) return true;
        }
        return false;
    }

    private boolean returns(List<Integer> order, int last, int judged) {
        if (order.getLast() != last) return false;
        for (int at = 0; at < order.size(); at++) {
            int o = order.get(at);
            if ((judged >> o & 1) != 0 && !returns(order, at, other -> true)) return false;
        }
        return true;
    }

    private boolean converges(int[] past, List<Integer> order) {
        for (int at = 0; at < order.size(); at++) {
            int o = order.get(at);
            if (!returns(order, at, other -> (past[o] >> other & 1) != 0)) return false;
        }
        return true;
    }

    /// Whether the operation at this position returned the latest write before it that it sees.
    private boolean returns(List<Integer> order, int at, IntPredicate sees) {
        int row = rows[order.get(at)];
        if (history.kind(row) != RegisterOperationKind.READ) return true;
        int value = history.initial();
        for (int other : order.subList(0, at)) {
            int write = rows[other];
            boolean writes =
                    history.kind(write) == RegisterOperationKind.WRITE
                            && history.keyOf(write) == history.keyOf(row);
            if (writes && sees.test(other)) value = history.first(write);
        }
        return value == history.first(row);
    }
}

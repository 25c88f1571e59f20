package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// Removes operations of unknown outcome that cannot affect the verdict.
///
/// Suppose a crashed operation sets `v`, and no operation observes `v` after its invocation. It can
/// be removed from any valid order, because no operation observes the register between it and the
/// next write. Conversely, an order without it explains the whole history, because it may never
/// have taken effect. So the verdict is the same. Removing a crashed compare-and-set also removes
/// an observer, so more operations may become irrelevant; this repeats until nothing changes.
final class CrashedOperationPruning {
    private CrashedOperationPruning() {}

    static KeyHistory withoutIrrelevantCrashes(KeyHistory history) {
        KeyHistory before = history;
        KeyHistory after = onePass(before);
        while (after.size() < before.size()) {
            before = after;
            after = onePass(before);
        }
        return after;
    }

    private static KeyHistory onePass(KeyHistory h) {
        int[] last = h.lastObserved();
        int[] kept = new int[h.size()];
        int n = 0;
        for (int i = 0; i < h.size(); i++) {
            if (!h.crashed(i) || !isIrrelevant(h, i, last)) {
                kept[n++] = i;
            }
        }
        return n == h.size() ? h : h.only(Arrays.copyOf(kept, n));
    }

    private static boolean isIrrelevant(KeyHistory h, int i, int[] last) {
        boolean changesNothing =
                h.kind[i] == RegisterOperationKind.CAS && h.first[i] == h.second[i];
        return changesNothing || last[h.second[i]] < h.call[i];
    }
}

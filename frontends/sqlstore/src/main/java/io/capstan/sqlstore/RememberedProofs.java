package io.capstan.sqlstore;

import io.capstan.core.id.TableId;
import io.capstan.sqlstore.ExpectedRowChecks.Expected;
import io.capstan.sqlstore.ExpectedRowChecks.Proof;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The versions at which the node's commits last found the rows that they expected. With these, a
/// transaction that has read nothing needs no read to commit.
///
/// They are hints: if one is out of date, the commit fails with a conflict, and it is forgotten.
final class RememberedProofs {
    /// With more proofs the node forgets all, and reads those again that it uses.
    private static final int MAX_PROOFS = 4_096;

    private record Key(TableId table, Expected expected) {}

    private final Map<Key, Proof> proofs = new ConcurrentHashMap<>();

    @Nullable Proof find(TableId table, Expected expected) {
        return proofs.get(new Key(table, expected));
    }

    void remember(TableId table, Expected expected, Proof proof) {
        if (proofs.size() >= MAX_PROOFS) proofs.clear();
        proofs.put(new Key(table, expected), proof);
    }

    void forgetAll() {
        proofs.clear();
    }
}

package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a statement has read and locked on the event loop, in order. When the statement is run
/// again after a `Suspension` it gets the same answers, so all its passes together do what one run
/// on a thread does.
///
/// Asking the store again would not do. `UPDATE t ... WHERE email = 'a'` finds row 7, waits for its
/// lock, and must then notice that the row has got another email. A second read of the row would
/// return the locked value, and the statement would see no change.
final class StatementReads {
    /// A statement that needs more keys or bytes goes on in a thread.
    private static final int MAX_KEYS = 128;

    private static final long MAX_BYTES = 64 << 10;

    private sealed interface Step {}

    private record Answer(String keyspace, Bytes key, @Nullable RowLock lock, @Nullable Bytes value)
            implements Step {}

    private record Page(KvScan scan, KvPage found) implements Step {}

    /// Stands where the statement took a new snapshot.
    private static final Answer NEW_SNAPSHOT = new Answer("", Bytes.EMPTY, null, null);

    private final WaitLimit limit;
    private final List<Step> answers = new ArrayList<>();
    private int position;
    private long bytes;

    StatementReads(WaitLimit limit) {
        this.limit = limit;
    }

    void clear() {
        answers.clear();
        position = 0;
        bytes = 0;
    }

    boolean hasAny() {
        return position > 0;
    }

    void rewind() {
        position = 0;
    }

    /// The values of the keys; `store` is asked for those that no earlier pass has had. The batches
    /// of two passes may differ, since their size follows the rows that were seen.
    List<@Nullable Bytes> get(
            String keyspace,
            List<Bytes> keys,
            @Nullable RowLock lock,
            Function<List<Bytes>, List<@Nullable Bytes>> store) {
        if (position == answers.size() && !limit.maySuspend()) return store.apply(keys);
        List<@Nullable Bytes> values = new ArrayList<>(keys.size());
        while (values.size() < keys.size() && position < answers.size())
            values.add(repeat(keyspace, keys.get(values.size()), lock));
        if (values.size() == keys.size()) return values;
        List<Bytes> rest = values.isEmpty() ? keys : keys.subList(values.size(), keys.size());
        if (answers.size() + rest.size() > MAX_KEYS) limit.requireThread();
        List<@Nullable Bytes> found = store.apply(rest);
        for (int i = 0; i < rest.size(); i++)
            add(new Answer(keyspace, rest.get(i), lock, found.get(i)));
        if (bytes > MAX_BYTES) limit.requireThread();
        values.addAll(found);
        return values;
    }

    KvPage page(KvScan scan, Supplier<KvPage> store) {
        if (position < answers.size()) {
            if (answers.get(position++) instanceof Page earlier && earlier.scan().equals(scan))
                return earlier.found();
            throw planChanged();
        }
        KvPage found = store.get();
        if (!limit.maySuspend()) return found;
        answers.add(new Page(scan, found));
        position++;
        for (KvPage.Entry entry : found.entries())
            bytes += entry.key().length() + entry.value().length();
        if (bytes > MAX_BYTES) limit.requireThread();
        return found;
    }

    /// Returns false if an earlier pass has taken this snapshot already.
    boolean takesNewSnapshot() {
        if (position < answers.size()) {
            var _ = repeat(NEW_SNAPSHOT.keyspace(), NEW_SNAPSHOT.key(), null);
            return false;
        }
        add(NEW_SNAPSHOT);
        return true;
    }

    private void add(Answer answer) {
        if (!limit.maySuspend()) return;
        answers.add(answer);
        position++;
        if (answer.value() != null) bytes += answer.value().length();
    }

    /// A pass that asks for something else starts the statement anew, as a changed schema does.
    private @Nullable Bytes repeat(String keyspace, Bytes key, @Nullable RowLock lock) {
        if (answers.get(position++) instanceof Answer earlier
                && earlier.key().equals(key)
                && earlier.keyspace().equals(keyspace)
                && Objects.equals(earlier.lock(), lock)) return earlier.value();
        throw planChanged();
    }

    private static KvException planChanged() {
        return new KvException(
                KvException.Kind.EXPECTATION_FAILED, "the statement's plan has changed");
    }
}

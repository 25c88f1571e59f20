package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.tentative.TentativeTransaction.Answer;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.tentative.TentativeTransaction.Draw;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.type.UnreadValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects what one statement of a client draws, assigns and answers. In a replay it also has the
/// `recorded` step, and gives the statement the values that were drawn then.
public final class StatementTrace {
    /// A statement that finds more keys changed by its side counts as having read all.
    private static final int MAX_READ_KEYS = 4_096;

    /// Among the read keys, it stands for all.
    static final long ANY_KEY = 0;

    private final Request request;
    private final long startMicros;
    private final @Nullable Step recorded;
    private final List<Draw> draws = new ArrayList<>();
    private final List<Assignment> assignments = new ArrayList<>();
    private final SortedSet<Long> readKeys = new TreeSet<>();
    private final Map<Integer, Deque<Bytes>> undrawn = new TreeMap<>();
    private final Map<Bytes, Deque<Assignment>> unassigned = new TreeMap<>();
    private final Map<String, Bytes> sessionValues = new TreeMap<>();
    private boolean drewMore;
    private boolean isStrict;
    private boolean isOrdered;
    private boolean isError;
    private String outcome = "";
    private long rows;
    private int columns;
    private long digest;
    private String firstRow = "";

    StatementTrace(Request request, long startMicros, @Nullable Step recorded) {
        this.request = request;
        this.startMicros = recorded == null ? startMicros : recorded.startMicros();
        this.recorded = recorded;
        if (recorded != null)
            for (Assignment each : recorded.assignments())
                unassigned.computeIfAbsent(each.row(), _ -> new ArrayDeque<>()).add(each);
        beginAttempt();
    }

    /// The statement starts again, unknown to its client.
    void beginAttempt() {
        draws.clear();
        sessionValues.clear();
        undrawn.clear();
        drewMore = false;
        if (recorded != null)
            for (Draw draw : recorded.draws())
                undrawn.computeIfAbsent(draw.source(), _ -> new ArrayDeque<>()).add(draw.value());
    }

    long startMicros() {
        return startMicros;
    }

    boolean isReplay() {
        return recorded != null;
    }

    Bytes draw(int source, Supplier<Bytes> fresh) {
        Deque<Bytes> earlier = undrawn.get(source);
        Bytes value = earlier == null ? null : earlier.poll();
        drewMore |= value == null && recorded != null;
        draws.add(new Draw(source, value == null ? fresh.get() : value));
        return draws.getLast().value();
    }

    /// A statement has one result of each such function, however often its plan calls that.
    Bytes sessionValue(String function, Supplier<Bytes> fresh) {
        Bytes name = new WireWriter().text(function).take();
        Bytes known = sessionValues.get(function);
        if (known != null) return known;
        Bytes value =
                undrawn.getOrDefault(Draw.SESSION_VALUE, new ArrayDeque<>()).stream()
                        .filter(drawn -> drawn.startsWith(name))
                        .map(drawn -> drawn.slice(name.length(), drawn.length()))
                        .findFirst()
                        .orElseGet(fresh);
        draws.add(new Draw(Draw.SESSION_VALUE, name.concat(value)));
        sessionValues.put(function, value);
        return value;
    }

    /// What the side's statement did to this row; null if it did not meet it so often.
    @Nullable Assignment nextRecorded(Bytes row) {
        Deque<Assignment> earlier = unassigned.get(row);
        return earlier == null ? null : earlier.poll();
    }

    /// Returns what undoes that. `counterpart` is the result of [#nextRecorded].
    Runnable add(Assignment made, @Nullable Assignment counterpart) {
        assignments.add(made);
        return () -> {
            assignments.removeLast();
            if (counterpart != null)
                Objects.requireNonNull(unassigned.get(counterpart.row())).addFirst(counterpart);
        };
    }

    void read(long keyHash) {
        readKeys.add(readKeys.size() < MAX_READ_KEYS ? keyHash : ANY_KEY);
    }

    /// It writes, locks, or follows a locking query.
    void beStrict() {
        isStrict = true;
    }

    void beOrdered() {
        isOrdered = true;
    }

    public void answered(List<ResultColumn> described, @Nullable Object[] row) {
        var text = new StringJoiner(", ");
        var hashes = new WireWriter().i64(isOrdered ? rows : 0);
        for (int i = 0; i < described.size(); i++) {
            String value = ValueText.of(described.get(i).type(), row[i]);
            hashes.i64(ValueText.hash(value));
            if (rows == 0 && i < 4) text.add(i < 3 ? value : "…");
        }
        if (rows++ == 0) firstRow = text.toString();
        digest += KeyHash.of(hashes.take());
    }

    public void describe(int columnCount) {
        columns = columnCount;
    }

    public void completed(String tag) {
        outcome = tag;
    }

    void failed(SqlState state) {
        isError = true;
        outcome = state.code();
    }

    boolean drewMore() {
        return drewMore;
    }

    /// An estimate of what it adds to the record, apart from its changes.
    long sizeBytes() {
        long bytes = 128L + request.text().length() + (long) Long.BYTES * readKeys.size();
        for (UnreadValue value : request.parameters())
            bytes += 8 + (value.bytes() == null ? 0 : value.bytes().length());
        return bytes;
    }

    Step toStep() {
        return new Step(
                request,
                startMicros,
                List.copyOf(draws),
                List.copyOf(assignments),
                readKeys,
                new Answer(isStrict, isError, outcome, rows, columns, digest, firstRow));
    }
}

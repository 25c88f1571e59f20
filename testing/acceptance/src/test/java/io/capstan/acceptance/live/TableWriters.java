package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Four writers that share one handle of a table. Each adds rows, deletes some, and counts one row
/// up and reads it back. A write may have an unknown outcome, but must not be refused.
final class TableWriters {
    private static final Bytes DELETED = Bytes.utf8("deleted");

    private final Map<Bytes, Bytes> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong longestMillis = new AtomicLong();
    private final Table table;
    private final List<Load> writers;

    TableWriters(LiveFixture test, Table table) {
        this.table = table;
        writers =
                Stream.of("w0", "w1", "w2", "w3")
                        .map(name ->
                                test.repeat(
                                        LiveFixture.scaled(200, 5),
                                        round -> writeRound(name, round)))
                        .toList();
    }

    private void writeRound(String name, int round) {
        Bytes counter = Bytes.utf8(name);
        Bytes value = Bytes.utf8(Integer.toString(round));
        write(Bytes.utf8(name + "/" + round), value);
        if (round % 4 == 3) write(Bytes.utf8(name + "/" + round / 2), DELETED);
        if (write(counter, value))
            assertThat(table.get(counter).orElseThrow().value()).isEqualTo(value);
    }

    private boolean write(Bytes key, Bytes value) {
        long start = System.nanoTime();
        acknowledged.remove(key);
        try {
            if (value.equals(DELETED)) table.delete(key);
            else table.put(key, value);
            acknowledged.put(key, value);
            return true;
        } catch (CapstanException failure) {
            if (!failure.isUnknown()) throw failure;
            return false;
        } finally {
            longestMillis.accumulateAndGet((System.nanoTime() - start) / 1_000_000, Math::max);
        }
    }

    /// Prints their longest pause since the last call.
    void assertTheyGoOn(String phase) {
        writers.forEach(writer -> writer.awaitMore(1));
        System.out.printf("%s: the longest pause was %d ms%n", phase, longestMillis.getAndSet(0));
    }

    void stopAndAssertNothingIsLost() {
        writers.forEach(Load::stop);
        Map<Bytes, Bytes> stored = new HashMap<>();
        table.scan(Bytes.EMPTY, Bytes.EMPTY, row -> stored.put(row.key(), row.value()));
        acknowledged.forEach((key, value) ->
                assertThat(stored.getOrDefault(key, DELETED)).as(key.utf8()).isEqualTo(value));
    }
}

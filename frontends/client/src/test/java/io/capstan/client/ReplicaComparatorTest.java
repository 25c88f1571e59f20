package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ReplicaComparator.ComparisonResult;
import io.capstan.client.ReplicaComparator.PageResult;
import io.capstan.core.Bytes;
import io.capstan.core.request.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Replicas that are equal, that differ in one row, and that do not answer.
class ReplicaComparatorTest {
    private final Map<String, NavigableMap<Bytes, String>> replicas = new LinkedHashMap<>();
    private final List<String> silent = new ArrayList<>();
    private int asked;

    ReplicaComparatorTest() {
        for (String name : List.of("n1", "n2", "n3")) {
            NavigableMap<Bytes, String> rows = new TreeMap<>();
            for (int i = 0; i < 10_000; i++) rows.put(key(i), "v" + i);
            replicas.put(name, rows);
        }
    }

    private static Bytes key(long number) {
        return Bytes.ofLong(number);
    }

    private NavigableMap<Bytes, String> rowsOf(String name) {
        return replicas.getOrDefault(name, new TreeMap<>());
    }

    private Map<String, PageResult> page(Bytes after, int limit) {
        asked++;
        Map<String, PageResult> said = new LinkedHashMap<>();
        replicas.forEach((name, rows) ->
                said.put(
                        name,
                        silent.contains(name)
                                ? new PageResult.Unavailable("it is down")
                                : new PageResult.Available(digest(rows, after, limit))));
        return said;
    }

    private static Result.RowsDigest digest(
            NavigableMap<Bytes, String> rows, Bytes after, int limit) {
        long hash = 0;
        int taken = 0;
        Bytes last = Bytes.EMPTY;
        for (Map.Entry<Bytes, String> row : rows.tailMap(after, after.isEmpty()).entrySet()) {
            if (taken == limit) return new Result.RowsDigest(taken, Bytes.ofLong(hash), last);
            last = row.getKey();
            hash = hash * 31 + row.hashCode();
            taken++;
        }
        return new Result.RowsDigest(taken, Bytes.ofLong(hash), Bytes.EMPTY);
    }

    @Test
    void equalReplicasAreEqualAndCounted() {
        assertThat(ReplicaComparator.compare(this::page))
                .isInstanceOfSatisfying(
                        ComparisonResult.Equal.class,
                        equal -> assertThat(equal.rows()).isEqualTo(10_000));
        assertThat(asked).isEqualTo(3);
    }

    @Test
    void theFirstDifferentRowIsFoundInFewReads() {
        rowsOf("n3").put(key(7_321), "rotten");
        assertThat(ReplicaComparator.compare(this::page))
                .isInstanceOfSatisfying(
                        ComparisonResult.Different.class,
                        different -> {
                            assertThat(different.equalRows()).isEqualTo(7_321);
                            assertThat(different.after()).isEqualTo(key(7_320));
                            assertThat(different.found().get("n1"))
                                    .isEqualTo(different.found().get("n2"))
                                    .isNotEqualTo(different.found().get("n3"));
                        });
        assertThat(asked).isLessThan(20);
    }

    @Test
    void aRowThatIsMissingAtTheEndIsADifference() {
        rowsOf("n2").remove(key(9_999));
        assertThat(ReplicaComparator.compare(this::page))
                .isInstanceOfSatisfying(
                        ComparisonResult.Different.class,
                        different -> assertThat(different.equalRows()).isGreaterThan(9_990));
    }

    /// What is left agrees, so nobody can say any more where the difference was.
    @Test
    void aReplicaThatStopsAnsweringWhileADifferenceIsSoughtMakesTheResultUnknown() {
        rowsOf("n3").put(key(100), "rotten");
        for (int answered = 1; answered < 12; answered++) {
            int last = answered;
            asked = 0;
            silent.clear();
            assertThat(
                            ReplicaComparator.compare((after, limit) -> {
                                if (asked == last) silent.add("n3");
                                return page(after, limit);
                            }))
                    .isEqualTo(new ComparisonResult.Unknown(Map.of("n3", "it is down")));
        }
    }

    @Test
    void aDifferenceThatIsRepairedMeanwhileIsNone() {
        rowsOf("n3").put(key(100), "rotten");
        assertThat(
                        ReplicaComparator.compare((after, limit) -> {
                            if (asked == 3) rowsOf("n3").put(key(100), "v100");
                            return page(after, limit);
                        }))
                .isInstanceOf(ComparisonResult.Equal.class);
    }

    @Test
    void anUnavailableReplicaMakesTheResultUnknownUnlessOthersDiffer() {
        silent.add("n2");
        assertThat(ReplicaComparator.compare(this::page))
                .isEqualTo(new ComparisonResult.Unknown(Map.of("n2", "it is down")));
        rowsOf("n3").put(key(5), "rotten");
        assertThat(ReplicaComparator.compare(this::page))
                .isInstanceOf(ComparisonResult.Different.class);
    }
}

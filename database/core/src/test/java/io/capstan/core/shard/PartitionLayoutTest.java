package io.capstan.core.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionLayoutTest {
    private static final PartitionLayout PATHS = PartitionLayout.KEY_VALUE;

    private static KeyRange range(String from, String until) {
        return new KeyRange(Bytes.utf8(from), Bytes.utf8(until));
    }

    private static Optional<String> edgeNear(String key, KeyRange shard) {
        return PATHS.edgeNear(Bytes.utf8(key), shard).map(Bytes::utf8);
    }

    @Test
    void onlyABoundaryAfterThePrefixDividesAPartition() {
        assertThat(
                        Stream.of("acme", "acme/", "acme/a", "acme/a/", "acme0", "acme-2/", "/x")
                                .filter(key -> PATHS.divides(Bytes.utf8(key))))
                .containsExactly("acme/a", "acme/a/", "/x");
    }

    @Test
    void aShardSplitsBeforeThePartitionOfItsMiddleOrElseAfterIt() {
        assertThat(edgeNear("b/5", range("a/", ""))).contains("b/");
        assertThat(edgeNear("b/5", range("b/", ""))).contains("b0");
        assertThat(edgeNear("b/5", range("b/", "b0"))).isEmpty();
        assertThat(edgeNear("plain", range("b0", ""))).contains("plain");
    }

    @ParameterizedTest
    @CsvSource({
        "PATH, größe",
        "SQL_TEXT, a/b",
        "SQL_INTEGER, 0",
        "SQL_INTEGER, -1",
        "SQL_INTEGER, 255",
        "SQL_INTEGER, -9223372036854775808",
        "SQL_UUID, f81d4fae-7dec-11d0-a765-00a0c91e6bff"
    })
    void aKeyNamesItsPartitionAndTheEdgesOfThatDivideNone(PartitionFormat format, String name) {
        var layout = new PartitionLayout(format, Bytes.utf8("h"));
        KeyRange span = layout.span(format.prefixOf(name).orElseThrow());
        Bytes key = span.from().concat(Bytes.utf8("/\0rest"));

        assertThat(layout.prefixIn(key).map(format::nameOf)).contains(name);
        assertThat(Stream.of(span.from(), key, span.until()).map(layout::divides))
                .containsExactly(false, true, false);
    }

    @Test
    void namesThatNoKeyCanBeginWithHaveNoPrefix() {
        for (String name : List.of("", "a/b", "a\nb", "x".repeat(129)))
            assertThat(PartitionFormat.PATH.prefixOf(name)).isEmpty();
        assertThat(PartitionFormat.SQL_INTEGER.prefixOf("9223372036854775808")).isEmpty();
        assertThat(PartitionFormat.SQL_UUID.prefixOf("1-1-1-1-1")).isEmpty();
    }
}

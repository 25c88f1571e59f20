package io.capstan.redis.data.sort;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.program.AllCommands;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SortCommandsTest {
    private static List<String> keysOf(String line) {
        List<Bytes> words = Stream.of(line.split(" ")).map(Texts::bytes).toList();
        return AllCommands.table().find(words).keys().in(words).stream().map(Texts::of).toList();
    }

    @Test
    void aPatternNeedsTheGrantForAllKeys() {
        assertThat(keysOf("sort l by w_*")).containsExactly("l", "");
        assertThat(keysOf("sort_ro l limit 0 1 get w_*")).containsExactly("l", "");
    }

    @Test
    void theLastDestinationIsAKey() {
        assertThat(keysOf("sort l store by alpha store get")).containsExactly("l", "get");
    }

    @Test
    void aSetThatIsStoredUnsortedIsSortedByItsMembers() {
        TestDatabase db = new TestDatabase();
        db.run("sadd s b c a");
        db.run("sort s by nosort store l");
        assertThat(db.run("lrange l 0 -1")).isEqualTo("[a, b, c]");
    }
}

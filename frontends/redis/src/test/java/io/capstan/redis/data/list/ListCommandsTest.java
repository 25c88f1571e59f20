package io.capstan.redis.data.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.command.Call;
import io.capstan.redis.program.Answer;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListCommandsTest {
    private final TestDatabase db = new TestDatabase();

    private Answer answer(Call.Origin origin, String line) {
        List<Bytes> words = Stream.of(line.split(" ")).map(Texts::bytes).toList();
        return db.answer(new Unit(origin, false, List.of(words), List.of()));
    }

    private static Answer replies(String encoded) {
        return new Answer.Replies(List.of(Texts.bytes(encoded)));
    }

    @Test
    void aMoveWithinOneListRotatesItAndKeepsItsExpiry() {
        db.run("rpush l a");
        db.run("expire l 100");
        assertThat(db.run("lmove l l left right")).isEqualTo("a");
        assertThat(db.run("ttl l")).isEqualTo("100");
    }

    @Test
    void aMoveToAnotherTypeTakesNothing() {
        db.run("rpush l a");
        db.run("set s x");
        assertThat(db.run("rpoplpush l s")).startsWith("-WRONGTYPE");
        assertThat(db.run("lrange l 0 -1")).isEqualTo("[a]");
    }

    @Test
    void aClientThatWaitsGoesOnWaitingWhenTheKeyGetsAnotherType() {
        db.run("set l x");
        assertThat(db.run("blpop l 0")).startsWith("-WRONGTYPE");
        for (String pop : List.of("blpop l 0", "blmpop 0 1 l left", "brpoplpush l m 0"))
            assertThat(answer(Call.Origin.RETRY, pop)).isInstanceOf(Answer.Waits.class);
    }

    @Test
    void inATransactionNothingWaits() {
        assertThat(answer(Call.Origin.TRANSACTION, "blpop l 0")).isEqualTo(replies("*-1\r\n"));
        assertThat(answer(Call.Origin.TRANSACTION, "brpoplpush l m 0"))
                .isEqualTo(replies("$-1\r\n"));
    }

    @Test
    void anIndexBeyond32BitsIsOutsideTheList() {
        db.run("rpush l a b");
        assertThat(db.run("lset l 4294967296 c")).isEqualTo("-ERR index out of range");
    }
}

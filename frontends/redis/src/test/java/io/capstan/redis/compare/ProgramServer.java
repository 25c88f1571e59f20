package io.capstan.redis.compare;

import io.capstan.core.Bytes;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.program.Events;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.List;

/// The shard program on rows in memory.
final class ProgramServer implements Server {
    private final TestDatabase database = new TestDatabase();
    private long nowMillis = TestDatabase.START_MILLIS;
    private long position;

    ProgramServer() {
        List<Bytes> words =
                List.of(Texts.bytes(SessionSteps.NOTIFICATIONS), Texts.bytes(NOTIFICATIONS));
        database.answer(Unit.of(words, false));
    }

    @Override
    public Reply call(List<String> words) {
        if (!words.getFirst().equals("hello")) return database.call(words.toArray(String[]::new));
        database.isResp3 = words.get(1).equals("3");
        pass(100_000);
        return Reply.OK;
    }

    @Override
    public List<String> events() {
        Bytes output = database.shard.query(Events.after(position));
        if (output.isEmpty()) return List.of();
        Events events = Events.decode(output);
        position = events.until();
        return events.events().stream()
                .filter(event -> event.channel() != null)
                .map(event -> Texts.of(event.name()) + " " + Texts.of(event.payload()))
                .map(text -> text.substring(CHANNEL_PREFIX.length()))
                .toList();
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public void pass(long millis) {
        nowMillis += millis;
        database.shard.advance(millis);
    }
}

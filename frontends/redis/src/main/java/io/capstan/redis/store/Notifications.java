package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Texts;

/// Publishes the changes of keys that `notify-keyspace-events` asks for.
public final class Notifications {
    /// The kind of the events that all types have, such as `del` and `expire`.
    public static final char GENERIC = 'g';

    static final char EXPIRED = 'x';
    static final char EVICTED = 'e';
    static final char NEW_KEY = 'n';

    /// The kinds that `A` stands for.
    private static final String USUAL = "g$lshzxetd";

    /// The positions are stored.
    private static final String LETTERS = USUAL + "nKE";

    private final Storage storage;
    private final EventLog events;

    Notifications(Storage storage, EventLog events) {
        this.storage = storage;
        this.events = events;
    }

    public String setting() {
        StringBuilder wanted = new StringBuilder();
        for (char letter : LETTERS.toCharArray()) if (isWanted(letter)) wanted.append(letter);
        return wanted.toString().replace(USUAL, "A");
    }

    public void configure(String setting) {
        long bits = 0;
        for (char letter : setting.replace("A", USUAL).toCharArray()) {
            if (LETTERS.indexOf(letter) < 0)
                throw RedisError.of(
                        "CONFIG SET failed (possibly related to argument 'notify-keyspace-events')"
                                + " - Invalid event class character. Use 'Ag$lshzxeKEtdn'.");
            bits |= 1L << LETTERS.indexOf(letter);
        }
        storage.requireWritable();
        storage.state.notifications = bits;
    }

    /// `kind` is a letter of the setting.
    public void send(char kind, String event, Bytes key) {
        if (storage.state.notifications == 0 || !isWanted(kind)) return;
        long database = storage.state.number;
        if (isWanted('K'))
            publish(Texts.bytes("__keyspace@" + database + "__:").concat(key), Texts.bytes(event));
        if (isWanted('E')) publish(Texts.bytes("__keyevent@" + database + "__:" + event), key);
    }

    private void publish(Bytes channel, Bytes message) {
        events.publish(new Topic(Topic.Kind.CHANNEL, channel), message);
    }

    private boolean isWanted(char letter) {
        return (storage.state.notifications >>> LETTERS.indexOf(letter) & 1) != 0;
    }
}

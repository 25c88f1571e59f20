package io.capstan.redis.store;

import java.util.List;
import java.util.Locale;

/// The types of values. Their positions are stored.
public enum Type {
    /// An absent key that a client watches or waits for. Commands never see such a value.
    NONE(Notifications.GENERIC),
    STRING('$'),
    LIST('l'),
    SET('s'),
    ZSET('z'),
    HASH('h'),
    STREAM('t');

    static final List<Type> ALL = List.of(values());

    /// The letter of its events in `notify-keyspace-events`.
    final char eventKind;

    Type(char eventKind) {
        this.eventKind = eventKind;
    }

    /// What `TYPE` answers.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean vanishesWhenEmpty() {
        return this != STRING && this != STREAM;
    }
}

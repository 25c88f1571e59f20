package io.capstan.redis.compare;

import io.capstan.redis.resp.Reply;
import java.util.List;

/// One side of the comparison. It announces all changes of keys.
interface Server {
    /// The value of `notify-keyspace-events`.
    String NOTIFICATIONS = "EAn";

    String CHANNEL_PREFIX = "__keyevent@0__:";

    Reply call(List<String> words);

    default Reply call(String... words) {
        return call(List.of(words));
    }

    /// The events since the last call of this method, such as `lpush l1`.
    List<String> events();

    long nowMillis();

    void pass(long millis);
}

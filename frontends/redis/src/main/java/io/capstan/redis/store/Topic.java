package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Glob;
import java.util.stream.Stream;

/// What a client can subscribe to.
public record Topic(Kind kind, Bytes name) {
    /// Sharded channels differ from the others only in having names of their own.
    public enum Kind {
        CHANNEL(""),
        PATTERN("p"),
        SHARDED_CHANNEL("s");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        /// What comes before `subscribe` and `message` in the protocol. It is stored too.
        public String prefix() {
            return prefix;
        }

        public static Kind withPrefix(String prefix) {
            return Stream.of(values())
                    .filter(kind -> kind.prefix.equals(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    public boolean covers(Event event) {
        return kind == Kind.PATTERN
                ? event.channel() == Kind.CHANNEL && Glob.matches(name, event.name(), _ -> {})
                : event.channel() == kind && name.equals(event.name());
    }
}

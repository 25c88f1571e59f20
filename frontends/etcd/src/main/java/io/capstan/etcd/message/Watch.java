package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of the service `etcdserverpb.Watch`.
public interface Watch {
    enum Filter {
        NOPUT,
        NODELETE,
        UNRECOGNIZED
    }

    enum EventType {
        PUT,
        DELETE,
        UNRECOGNIZED
    }

    record Event(EventType type, @Nullable KeyValue kv, @Nullable KeyValue prevKv) {
        public static Event of(KeyValue kv, @Nullable KeyValue previous) {
            return new Event(kv.exists() ? EventType.PUT : EventType.DELETE, kv, previous);
        }
    }

    record CreateRequest(
            Bytes key,
            Bytes rangeEnd,
            long startRevision,
            boolean progressNotify,
            List<Filter> filters,
            boolean prevKv,
            long watchId,
            boolean fragment) {
        public static CreateRequest of(Keys keys, long startRevision) {
            return new CreateRequest(
                    keys.key(), keys.end(), startRevision, false, List.of(), false, 0, false);
        }

        public Keys keys() {
            return new Keys(key.isEmpty() ? Keys.ZERO : key, rangeEnd);
        }
    }

    record CancelRequest(long watchId) {}

    record WatchRequest(
            @Nullable CreateRequest createRequest,
            @Nullable CancelRequest cancelRequest,
            Header.@Nullable Empty progressRequest) {}

    record WatchResponse(
            @Nullable Header header,
            long watchId,
            boolean created,
            boolean canceled,
            long compactRevision,
            String cancelReason,
            boolean fragment,
            @Field(number = WatchResponse.EVENTS) List<Event> events) {
        public static final int WATCH_ID = 2;
        public static final int FRAGMENT = 7;
        public static final int EVENTS = 11;
    }
}

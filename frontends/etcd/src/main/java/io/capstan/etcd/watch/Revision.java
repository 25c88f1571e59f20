package io.capstan.etcd.watch;

import java.util.List;

/// The changes of one revision, or all of them that one watcher has asked for.
record Revision(long number, List<EncodedEvent> events) {
    long bytes() {
        long bytes = 0;
        for (EncodedEvent event : events) bytes += event.bytes();
        return bytes;
    }
}

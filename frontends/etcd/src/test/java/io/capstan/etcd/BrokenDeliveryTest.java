package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.watch.EncodedEvent;
import io.capstan.etcd.watch.Watcher;
import io.capstan.etcd.watch.Watchers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokenDeliveryTest {
    private final SimulatedEtcd etcd = new SimulatedEtcd(1);
    private final List<Long> compactions = new ArrayList<>();

    private final class WithoutMemory extends Watcher {
        WithoutMemory(long firstRevision) {
            super(SimulatedEtcd.prefix("k"), firstRevision);
        }

        @Override
        protected void changed(List<EncodedEvent> events, long revision) {
            throw new OutOfMemoryError("planted");
        }

        @Override
        protected void compacted(long revision) {
            compactions.add(revision);
        }
    }

    @Test
    void everyWatcherThatMayHaveMissedAChangeEnds() {
        long revision = etcd.put("k", 1);
        var keyspace = new Keyspace(etcd.node());
        keyspace.start();
        var watchers = new Watchers(keyspace);
        watchers.add(new WithoutMemory(revision));
        watchers.add(new WithoutMemory(revision));
        assertThatThrownBy(() -> etcd.cluster.runFor(Duration.ofSeconds(2)))
                .hasRootCauseMessage("planted");
        assertThat(compactions).containsExactly(revision + 1, revision + 1);
    }
}

package io.capstan.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeysAtRevisionTest {
    private static final List<KeyValue> KEYS =
            LongStream.range(0, 100)
                    .mapToObj(key -> new KeyValue(Bytes.ofLong(key), 1, 1, 1, Bytes.EMPTY, 0))
                    .toList();

    @Test
    void aPageThatIsTooLargeIsReadInSmallerOnes() {
        var read = new KeysAtRevision(new SmallAnswers(), 1);
        for (KeyValue expected : KEYS) assertThat(read.next()).isEqualTo(expected);
        assertThat(read.next()).isNull();
    }

    private static final class SmallAnswers implements Endpoint {
        @Override
        public <R extends Record> R call(String path, Record request, Class<R> response) {
            var range = (Kv.RangeRequest) request;
            List<KeyValue> page =
                    KEYS.stream()
                            .filter(each -> each.key().compareTo(range.key()) >= 0)
                            .limit(range.limit())
                            .toList();
            if (page.size() > 40) throw new MigrationFailure("too large");
            return response.cast(
                    new Kv.RangeResponse(null, page, !page.contains(KEYS.getLast()), 0));
        }

        @Override
        public Optional<Watch.WatchResponse> nextChanges(long firstRevision, Duration wait) {
            return Optional.empty();
        }
    }
}

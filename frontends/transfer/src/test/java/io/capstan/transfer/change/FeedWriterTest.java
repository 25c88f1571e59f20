package io.capstan.transfer.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.time.HybridTime;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeedWriterTest {
    private static final int BATCHES = 3;

    /// Its cursor is the number of its batches, and the second one goes back.
    private record Batches(CursorFile file, List<String> savedBefore) implements ChangeLines {
        @Override
        public Batch next(Duration timeout) {
            try {
                savedBefore.add(file.read().orElseThrow());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new Batch(List.of(), Optional.of(new HybridTime(savedBefore.size())));
        }

        @Override
        public String cursor() {
            return String.valueOf(savedBefore.size());
        }

        @Override
        public boolean hasGoneBack() {
            return savedBefore.size() == 2;
        }

        @Override
        public Optional<String> obstacle() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    @Test
    void aCursorThatHasGoneBackIsSavedBeforeTheNextBatch(@TempDir Path folder) throws IOException {
        var feed = new Batches(new CursorFile(folder.resolve("cursor")), new ArrayList<>());
        Optional<HybridTime> until = Optional.of(new HybridTime(BATCHES));

        new FeedWriter(
                        OutputStream.nullOutputStream(),
                        Optional.of(feed.file),
                        false,
                        until,
                        _ -> {})
                .run(feed);

        assertThat(feed.savedBefore).hasSize(BATCHES).endsWith("2");
    }
}

package io.capstan.client.net;

import java.time.Duration;

/// How many bytes a [BlockWriter] may have in flight. It doubles with each round of prompt answers,
/// and halves with each round of late ones. With a fixed size, the blocks for a slow cluster or
/// link would wait behind each other until their deadlines.
final class BlockWindow {
    static final int MIN_BYTES = 256 << 10;
    static final int MAX_BYTES = 4 << 20;

    private static final Duration PROMPT = Duration.ofSeconds(1);

    private int bytes = MIN_BYTES;

    int bytes() {
        return bytes;
    }

    void answered(int blockBytes, Duration after) {
        int change = after.compareTo(PROMPT) <= 0 ? blockBytes : -blockBytes / 2;
        bytes = Math.clamp((long) bytes + change, MIN_BYTES, MAX_BYTES);
    }
}

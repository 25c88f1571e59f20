package io.capstan.verify.live.soak;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Reads and overwrites keys of its own. A read must give the last acknowledged value, or one whose
/// write had an unknown outcome: that may take effect at any later time.
final class RegisterClient implements LoadClient {
    private static final int KEYS = 2_000;
    private static final String FILLER = "x".repeat(100);

    private final Function<String, Optional<String>> get;
    private final BiConsumer<String, String> put;
    private final Runnable disconnect;
    private final String prefix;
    private final SplittableRandom random;
    private final Map<String, String> acknowledged = new TreeMap<>();
    private final Set<String> unanswered = new TreeSet<>();
    private long writes;

    RegisterClient(
            int number,
            Function<String, Optional<String>> get,
            BiConsumer<String, String> put,
            Runnable disconnect) {
        this.get = get;
        this.put = put;
        this.disconnect = disconnect;
        prefix = "client" + number + "-";
        random = new SplittableRandom(number);
    }

    @Override
    public void disconnect() {
        disconnect.run();
    }

    /// Each write is checked before it is overwritten.
    @Override
    public void step() {
        String key = prefix + random.nextInt(KEYS);
        check(key);
        String value = key + "-" + ++writes;
        unanswered.add(value);
        put.accept(key, value + FILLER);
        unanswered.remove(value);
        acknowledged.put(key, value);
    }

    @Override
    public void verify() {
        acknowledged.keySet().forEach(this::check);
    }

    private void check(String key) {
        String found = get.apply(key).orElse("").replace(FILLER, "");
        String expected = acknowledged.getOrDefault(key, "");
        if (!found.equals(expected) && !(found.startsWith(key + "-") && unanswered.contains(found)))
            throw new WrongAnswer(
                    key + " is '" + found + "', but '" + expected + "' was acknowledged");
    }
}

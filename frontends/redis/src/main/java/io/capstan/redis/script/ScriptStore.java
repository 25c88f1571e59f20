package io.capstan.redis.script;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Tree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The scripts of one database, by their SHA-1.
///
/// A script is *loaded* by `SCRIPT LOAD`, and stays until `SCRIPT FLUSH`; or it is *kept* from an
/// `EVAL`, and gives way to newer ones. Clients answer `NOSCRIPT` by sending it again.
final class ScriptStore {
    /// Beyond either limit, `SCRIPT LOAD` is refused.
    static final int MAX_LOADED_SCRIPTS = 10_000;

    static final int MAX_LOADED_BYTES = 32 << 20;

    /// Beyond either limit, the oldest kept scripts go.
    static final int MAX_KEPT_SCRIPTS = 500;

    static final int MAX_KEPT_BYTES = 4 << 20;

    private static final Bytes KEPT_USAGE = Texts.bytes("a");
    private static final Bytes LOADED_USAGE = Texts.bytes("b");

    /// With a SHA-1 after it: a kept script's key in the queue.
    private static final String PLACE = "p";

    /// With a rising number after it: the SHA-1 of a kept script.
    private static final Bytes QUEUE = Texts.bytes("q");

    /// With a SHA-1 after it: the source.
    private static final String SOURCE = "s";

    private record Usage(long scripts, long bytes) {}

    private final Tree tree;
    private final long maxLoadedBytes;
    private final long maxKeptBytes;

    ScriptStore(Database database) {
        tree = database.scripts();
        maxLoadedBytes = database.limitBytes(MAX_LOADED_BYTES);
        maxKeptBytes = database.limitBytes(MAX_KEPT_BYTES);
    }

    @Nullable Bytes source(String sha) {
        return tree.get(Texts.bytes(SOURCE + sha));
    }

    void keep(String sha, Bytes source) {
        if (source(sha) != null) return;
        Bytes place = nextPlace();
        tree.put(place, Texts.bytes(sha));
        tree.put(Texts.bytes(PLACE + sha), place);
        tree.put(Texts.bytes(SOURCE + sha), source);
        Usage usage = count(KEPT_USAGE, 1, source.length());
        while (usage.scripts > MAX_KEPT_SCRIPTS || usage.bytes > maxKeptBytes)
            usage = removeKept(Texts.of(tree.at(tree.rankOf(QUEUE)).value()));
    }

    void load(String sha, Bytes source) {
        boolean isKept = tree.get(Texts.bytes(PLACE + sha)) != null;
        if (!isKept && source(sha) != null) return;
        Usage usage = usage(LOADED_USAGE);
        if (usage.scripts >= MAX_LOADED_SCRIPTS || usage.bytes + source.length() > maxLoadedBytes)
            throw RedisError.of(
                    "a database holds at most "
                            + MAX_LOADED_SCRIPTS
                            + " loaded scripts with "
                            + maxLoadedBytes
                            + " bytes; use EVAL, or remove them with SCRIPT FLUSH");
        if (isKept) removeKept(sha);
        tree.put(Texts.bytes(SOURCE + sha), source);
        count(LOADED_USAGE, 1, source.length());
    }

    void clear() {
        tree.removeRange(0, tree.size());
    }

    private Bytes nextPlace() {
        long end = tree.rankOf(QUEUE.prefixEnd());
        if (end == tree.rankOf(QUEUE)) return QUEUE.concat(Bytes.ofLong(0));
        return QUEUE.concat(Bytes.ofLong(tree.at(end - 1).key().longAt(QUEUE.length()) + 1));
    }

    private Usage removeKept(String sha) {
        tree.remove(Objects.requireNonNull(tree.remove(Texts.bytes(PLACE + sha))));
        Bytes source = Objects.requireNonNull(tree.remove(Texts.bytes(SOURCE + sha)));
        return count(KEPT_USAGE, -1, -source.length());
    }

    private Usage usage(Bytes key) {
        Bytes stored = tree.get(key);
        return stored == null
                ? new Usage(0, 0)
                : new Usage(stored.longAt(0), stored.longAt(Long.BYTES));
    }

    private Usage count(Bytes key, int scripts, int bytes) {
        Usage old = usage(key);
        Usage usage = new Usage(old.scripts + scripts, old.bytes + bytes);
        tree.put(key, Bytes.ofLong(usage.scripts).concat(Bytes.ofLong(usage.bytes)));
        return usage;
    }
}

package io.capstan.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.TestDatabase;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ScriptStoreTest {
    private final TestDatabase database = new TestDatabase();

    @Test
    void aLoadedScriptRunsByItsHashUntilItIsFlushed() {
        String sha = run("SCRIPT", "LOAD", "return 1");
        assertThat(sha).isEqualTo("e0e1f9fabfc9d4800c877a703b823ac0578ff8db");
        database.run("FLUSHDB");
        assertThat(run("EVALSHA", sha.toUpperCase(Locale.ROOT), "0")).isEqualTo("1");
        assertThat(run("EVALSHA_RO", sha, "0")).isEqualTo("1");
        assertThat(database.run("SCRIPT FLUSH ASYNC")).isEqualTo("OK");
        assertThat(run("EVALSHA", sha, "0")).startsWith("-NOSCRIPT");
    }

    @Test
    void onlyEvalKeepsItsScriptAndOnlyIfItCompiles() {
        run("EVAL", "return 1", "0");
        run("EVAL_RO", "return 2", "0");
        run("EVAL", "return +", "0");
        assertThat(exist("return 1", "return 2", "return +")).isEqualTo("[1, 0, 0]");
    }

    @Test
    void theOldestKeptScriptsGiveWayButLoadedOnesStay() {
        run("EVAL", "return 'loaded'", "0");
        run("SCRIPT", "LOAD", "return 'loaded'");
        for (int i = 0; i <= ScriptStore.MAX_KEPT_SCRIPTS; i++) run("EVAL", "return " + i, "0");
        assertThat(exist("return 'loaded'", "return 0", "return 1")).isEqualTo("[1, 0, 1]");
    }

    @Test
    void keptScriptsAreBoundedInBytes() {
        int fitting = ScriptStore.MAX_KEPT_BYTES / Script.MAX_SOURCE_BYTES;
        for (int i = 0; i <= fitting; i++)
            assertThat(run("EVAL", longest(i), "0")).isEqualTo("" + i);
        assertThat(exist(longest(0), longest(1))).isEqualTo("[0, 1]");
    }

    @Test
    @Tag("slow")
    void loadingIsRefusedAtTheLimit() {
        int fitting = ScriptStore.MAX_LOADED_BYTES / Script.MAX_SOURCE_BYTES;
        for (int i = 0; i < fitting; i++) run("SCRIPT", "LOAD", longest(i));
        assertThat(run("SCRIPT", "LOAD", longest(0))).hasSize(40);
        assertThat(run("SCRIPT", "LOAD", "return 1")).contains("SCRIPT FLUSH");
        database.run("SCRIPT FLUSH");
        assertThat(run("SCRIPT", "LOAD", "return 1")).hasSize(40);
    }

    @Test
    void aLongerScriptIsRefused() {
        assertThat(run("EVAL", longest(0) + " ", "0")).startsWith("-ERR a script has at most");
    }

    @Test
    void theCacheDoesNotConfuseSourcesWithOneHash() {
        ScriptCache cache = new ScriptCache();
        Script first = cache.compile("hash", Texts.bytes("return 1"));
        assertThat(cache.compile("hash", Texts.bytes("return 2"))).isNotSameAs(first);
        assertThat(cache.compile("hash", Texts.bytes("return 1"))).isSameAs(first);
    }

    private static String longest(int result) {
        String start = "return " + result + " --";
        return start + "x".repeat(Script.MAX_SOURCE_BYTES - start.length());
    }

    private String exist(String... sources) {
        List<String> hashes = Stream.of(sources).map(Texts::bytes).map(Script::sha1).toList();
        return database.run("SCRIPT EXISTS " + String.join(" ", hashes));
    }

    private String run(String... words) {
        return TestDatabase.print(database.call(words));
    }
}

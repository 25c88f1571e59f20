package io.capstan.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.TestDatabase;
import io.capstan.redis.command.Command;
import io.capstan.redis.session.RedisNode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptRunTest {
    private final TestDatabase database = new TestDatabase();

    @ParameterizedTest
    @MethodSource("recordedReplies")
    void aScriptGetsTheReplyThatValkeyGave(String line) {
        String[] parts = line.replace("<LF>", "\n").split(" ==> ", 2);
        assertThat(run("EVAL", parts[0], "1", "k", "x", "y")).as(parts[0]).isEqualTo(parts[1]);
    }

    static Stream<String> recordedReplies() throws IOException {
        try (var in =
                Objects.requireNonNull(ScriptRunTest.class.getResourceAsStream("replies.txt"))) {
            return new String(in.readAllBytes(), ISO_8859_1).lines().skip(1);
        }
    }

    @Test
    void noCommandOfThePortIsUnknownToScripts() {
        assertThat(RedisNode.allCommands().groups().values().stream().flatMap(List::stream))
                .filteredOn(command -> !command.is(Command.Flag.INTERNAL))
                .map(command -> command.name().replace("|", "', '"))
                .noneMatch(name -> eval("redis.call('" + name + "')").contains("Unknown command"));
    }

    @Test
    void aFailingScriptKeepsItsEarlierWrites() {
        assertThat(eval("redis.call('set', 'a', 1)\nerror('x', 0)"))
                .isEqualTo("-ERR x script: on @user_script:2.");
        assertThat(database.run("GET a")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do pcall(string.rep, 'a', 1e9) end",
                "pcall(function() while true do end end)",
                "local t = {} t[1], t[2] = t, t return t",
            })
    void aScriptOverItsBudgetChangesNothing(String script) {
        assertThat(eval("redis.call('set', 'a', 1) " + script))
                .startsWith("-ERR the command needs ")
                .contains("taken back");
        assertThat(database.run("GET a")).isEqualTo("nil");
    }

    @Test
    void aCyclicResultEndsInAnError() {
        assertThat(eval("local t = {} t[1] = t return t"))
                .contains("[-ERR reached lua stack limit]");
    }

    @Test
    void aReadOnlyScriptCannotWrite() {
        assertThat(run("EVAL_RO", "return redis.pcall('set', 'a', 1)", "0"))
                .isEqualTo("-ERR Write commands are not allowed from read-only scripts.");
        assertThat(run("EVAL_RO", "#!lua\nreturn 1", "0")).contains("with write flag");
    }

    @Test
    void aScriptCannotRunAScript() {
        assertThat(eval("return redis.pcall('eval', 'return 1', 0)"))
                .contains("not allowed from script");
    }

    @Test
    void pcallDoesNotHideThatAQueryMustBecomeACommand() {
        database.run("SET a 1 PXAT " + (TestDatabase.START_MILLIS + 1000));
        database.shard.advance(2000);
        assertThat(run("EVAL_RO", "return {pcall(redis.call, 'get', 'a')}", "0"))
                .isEqualTo("[1, nil]");
    }

    @Test
    void aClientOfResp3GetsTypedReplies() {
        database.isResp3 = true;
        assertThat(eval("redis.setresp(3) return {true, {map = {a = 1}}, {set = {b = 1}}}"))
                .isEqualTo("[true, {a, 1}, (b)]");
    }

    @Test
    void theNumberOfKeysMustFitTheWords() {
        assertThat(run("EVAL", "return 1", "-1")).contains("can't be negative");
        assertThat(run("EVAL", "return 1", "2", "a")).contains("can't be greater");
    }

    private String eval(String script) {
        return run("EVAL", script, "0");
    }

    private String run(String... words) {
        return TestDatabase.print(database.call(words));
    }

    @Test
    void aScriptCanAskWhatItsUserMayDo() {
        String script = "return {redis.acl_check_cmd('get'), redis.acl_check_cmd('set', 'k', 1)}";
        assertThat(eval(script) + run("EVAL_RO", script, "0")).isEqualTo("[1, 1][1, nil]");
        assertThat(eval("redis.acl_check_cmd('nothing')")).startsWith("-ERR Invalid command");
    }

    @Test
    void aCallWithoutLimitsKeepsItsResults() {
        database.limits = null;
        assertThat(eval("while true do end"))
                .startsWith("-ERR the script needs more than 10000000 steps");
    }
}

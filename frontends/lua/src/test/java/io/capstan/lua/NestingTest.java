package io.capstan.lua;

import static io.capstan.lua.value.Nil.NIL;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.lua.vm.Machine;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every recursion ends in a Lua error, on a Java stack much smaller than a replica's.
class NestingTest {
    /// The JVM keeps about 100 KB of it. The frames of the first compiler, C1, are the largest.
    private static final int STACK_BYTES = 400 << 10;

    /// Runs `deepest` as far inside nested calls from Java as it can be.
    private static final String INSIDE_CALLBACKS =
            """
            local function deepest() return DEEPEST end
            local result
            local function descend(n)
              if n == 0 then result = select(2, pcall(deepest)) return end
              string.gsub('a', 'a', setmetatable({}, {__index = function() descend(n - 1) end}))
            end
            descend(LEVELS)
            return result
            """
                    .replace("LEVELS", String.valueOf(Machine.MAX_REENTRIES - 2));

    static Stream<List<String>> recursions() {
        String syntax = "too many syntax levels";
        return Stream.of(
                List.of("assert(loadstring('return ' .. ('('):rep(999)))", syntax),
                List.of("assert(loadstring('return ' .. ('a..f{x='):rep(999)))", syntax),
                List.of("assert(loadstring('return ' .. ('a:b('):rep(999)))", syntax),
                List.of("assert(loadstring('return ' .. ('2^-'):rep(999)))", syntax),
                List.of("assert(loadstring(('local function f() '):rep(999)))", syntax),
                List.of("assert(loadstring(('while x do '):rep(999)))", syntax),
                List.of("assert(loadstring('return ' .. ('a..'):rep(999)))", "too complex"),
                List.of("('a'):rep(999):find(('a?'):rep(999))", "pattern too complex"),
                List.of("cjson.decode(('{\"a\":['):rep(999))", "too many nested"),
                List.of(
                        "(function(t) t.t = t return cjson.encode(t) end)({})",
                        "excessive nesting"),
                List.of("cmsgpack.unpack(('\\145'):rep(999))", "Too many nested"),
                List.of("1 + deepest()", "stack overflow"),
                List.of("table.sort({1, 2}, deepest)", "C stack overflow"));
    }

    @ParameterizedTest
    @MethodSource("recursions")
    void recursionInsideTheDeepestCallbackIsALuaError(List<String> recursion) throws Exception {
        Object error = onSmallStack(INSIDE_CALLBACKS.replace("DEEPEST", recursion.getFirst()));
        assertThat(error).asString().contains(recursion.getLast());
    }

    @Test
    void longChainsDoNotNest() throws Exception {
        assertThat(onSmallStack("return 0" + "+1".repeat(5000))).isEqualTo(5000.0);
        assertThat(onSmallStack("local t = {} t.t = t return #t" + ".t".repeat(5000)))
                .isEqualTo(0.0);
        assertThat(onSmallStack("if nil then" + " elseif nil then".repeat(5000) + " end"))
                .isEqualTo(NIL);
    }

    @Test
    void framesWithManyValuesOverflowBeforeTheyFillTheHeap() {
        String script = "local function f(...) return 1 + f(...) end return f(unpack({}, 1, 7000))";
        assertThat(Scripts.run(script)).isEqualTo("user_script:1: stack overflow");
    }

    private static Object onSmallStack(String script) throws Exception {
        var task = new FutureTask<>(() -> Scripts.run(script));
        new Thread(null, task, "small stack", STACK_BYTES).start();
        return task.get();
    }
}

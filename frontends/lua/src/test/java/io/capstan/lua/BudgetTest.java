package io.capstan.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.BudgetExceeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BudgetTest {
    private static final String LONG = "local s, u = ('a'):rep(1e5), ('a'):rep(1e5) ";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "local function f() return f() end f()",
                "while true do pcall(function() while true do end end) end",
                "xpcall(error, function() while true do end end)",
                "load(function() while true do end end)",
                "return ('a'):rep(40):find(('a*'):rep(20) .. 'b')",
                LONG + "return s:find(s:sub(5e4) .. 'b', 1, true)",
                LONG + "return ('b'):rep(100):find('[' .. s .. ']')",
                LONG + "for i = 1, 100 do local _ = s == u end",
                LONG + "for i = 1, 100 do local _ = s < u end",
                LONG + "local t = {[s] = 1} for i = 1, 100 do local _ = t[s] end",
                LONG + "for i = 1, 100 do tonumber(s) end",
                LONG + "loadstring('--' .. s)",
                "table.insert({}, -2e9, 1)",
                "local t = {} for i = 1, 2000 do table.insert(t, 1, i) end",
                "local t = {} for i = 1, 4 do t[i] = t end cmsgpack.pack(t)",
                "local t = {} for i = 1, 40 do t = {t, t} end cjson.encode(t)",
                "for i = 1, 1000 do tostring(1e308) end",
            })
    void longWorkRunsOutOfSteps(String script) {
        assertExceeds(script, new Budget(200_000, 1 << 30), BudgetExceeded.Resource.STEPS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pcall(string.rep, 'abc', 2e9)",
                "local s = 'a' while true do s = s .. s end",
                "local t = {} for i = 1, 1e9 do t[i] = i end",
                "local t = {} for i = 1, 1e9 do t[-i] = i end",
                "local t while true do t = {t} end",
                "local f while true do local g = f f = function() return g end end",
                LONG + "s:gsub('a', s)",
                LONG + "local t = {} for i = 1, 100 do t[i] = s end table.concat(t)",
                LONG + "for i = 1, 100 do pcall(error, s) end",
            })
    void growthRunsOutOfBytes(String script) {
        assertExceeds(script, new Budget(50_000_000, 1 << 20), BudgetExceeded.Resource.BYTES);
    }

    @Test
    void collidingKeysCostMoreThanOthers() {
        String script =
                """
                local keys, t = {''}, {}
                for _ = 1, 9 do
                  for i = 1, #keys do keys[#keys + 1], keys[i] = keys[i] .. 'Aa', keys[i] .. 'OTHER' end
                end
                for _, key in ipairs(keys) do t[key] = true end
                """;
        assertThat(steps(script.replace("OTHER", "BB")))
                .isGreaterThan(4 * steps(script.replace("OTHER", "xy")));
    }

    private static long steps(String script) {
        Budget budget = Scripts.ample();
        Scripts.run(Scripts.compile(script), budget, 0);
        return Scripts.ample().remainingSteps() - budget.remainingSteps();
    }

    private static void assertExceeds(
            String script, Budget budget, BudgetExceeded.Resource resource) {
        assertThatThrownBy(() -> Scripts.run(Scripts.compile(script), budget, 0))
                .isInstanceOfSatisfying(
                        BudgetExceeded.class, e -> assertThat(e.resource()).isEqualTo(resource));
    }
}

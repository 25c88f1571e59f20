package io.capstan.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import org.junit.jupiter.api.Test;

class DeterminismTest {
    @Test
    void pairsVisitsTheArrayAndThenTheOtherKeysAsTheyWereInserted() {
        String script =
                """
                local t, keys = {z = 1, [9] = 1, a = 1}, ''
                t[2], t.m = 1, nil
                t[1] = 1
                for key in pairs(t) do keys = keys .. key end
                return keys
                """;
        assertThat(Scripts.run(script)).isEqualTo("12z9a");
    }

    @Test
    void runsOfOneChunkGiveTheSameResultAtTheSameCost() {
        Prototype chunk =
                Scripts.compile(
                        """
                        local t = {}
                        for i = 1, 50 do t[{}], t[function() end] = i, math.random() end
                        return tostring(next(t)) .. tostring(type) .. math.random()
                        """);
        Budget first = Scripts.ample();
        Budget second = Scripts.ample();
        assertThat(Scripts.run(chunk, first, 7)).isEqualTo(Scripts.run(chunk, second, 7));
        assertThat(first.remainingSteps()).isEqualTo(second.remainingSteps());
        assertThat(first.remainingBytes()).isEqualTo(second.remainingBytes());
    }

    @Test
    void theSeedChoosesTheRandomNumbers() {
        Prototype chunk = Scripts.compile("return math.random()");
        assertThat(Scripts.run(chunk, Scripts.ample(), 1))
                .isNotEqualTo(Scripts.run(chunk, Scripts.ample(), 2));
    }

    @Test
    void aRunLeavesNoSettingsToTheNext() {
        Scripts.run("cjson.encode_number_precision(2)");
        assertThat(Scripts.run("return cjson.encode(1.234)")).isEqualTo("1.234");
    }

    @Test
    void theSignOfANanIsInvisible() {
        String script =
                """
                local a, b = 0/0, -(0/0)
                return a .. b .. tostring(struct.pack('d', a) == struct.pack('d', b))
                """;
        assertThat(Scripts.run(script)).isEqualTo("nannantrue");
    }

    @Test
    void aTableAgreesWithAModelUnderRandomChanges() {
        String script =
                """
                local t, model = {}, {}
                for round = 1, 3000 do
                  local key, value = math.random(24), math.random(3) > 1 and round or nil
                  t[key], model['k' .. key] = value, value
                  assert(t[#t + 1] == nil and (#t == 0 or t[#t]), 'no border')
                  local unseen = 0
                  for _ in pairs(model) do unseen = unseen + 1 end
                  for k, v in pairs(t) do
                    assert(model['k' .. k] == v, 'wrong value')
                    unseen = unseen - 1
                    if math.random(60) == 1 then t[k], model['k' .. k] = nil, nil end
                  end
                  assert(unseen == 0, 'wrong traversal')
                end
                return 'agrees'
                """;
        assertThat(Scripts.run(script)).isEqualTo("agrees");
    }
}

package io.capstan.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.redis.program.DatabaseProgram;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The results, writes and charges of a call without limits are a stored format.
class Version14Test {
    private static final List<String> SCRIPTS =
            List.of(
                    "local t = {1, nil, 3, nil} t[6] = 1 return {#t, #{nil, 2, nil, 4, nil}}",
                    "local t = {} for i = 1, 900 do t[i] = i end table.sort(t, function(a, b) return a % 3 < b % 3 end) return t",
                    "for i = 1, 900 do redis.call('zadd', 'z', i, i) redis.call('setex', i, 9, i) redis.call('mget', i, -i) end",
                    "redis.call('rpush', 'l', string.rep('x', 600000)) return redis.call('zremrangebyrank', 'z', 0, 500)",
                    "return {redis.call('keys', '1*'), #redis.call('lpop', 'l'), redis.pcall('pfadd', 'p'), redis.pcall('memory', 'usage')}",
                    "redis.call('del', 'z') string.rep('x', 1e8)");

    @Test
    @Tag("slow")
    void callsHaveTheChecksumThatRelease04Gave() {
        assertThat(checksum()).isEqualTo(3455692623L);
    }

    private static long checksum() {
        DatabaseProgram program = new DatabaseProgram();
        long start = 1_800_000_000_000L;
        RowsInMemory shard =
                new RowsInMemory(ShardPrograms.BUILT_IN.with(DatabaseProgram.KIND, program), start);
        CRC32 sum = new CRC32();
        for (String script : SCRIPTS) {
            Bytes header = Bytes.wrap(new byte[] {1, 0, 0, 0, 0, 0, 0, 1, 3});
            ProgramCall call =
                    DatabaseProgram.call(
                            new WireWriter()
                                    .raw(header)
                                    .text("eval")
                                    .text(script)
                                    .text("0")
                                    .u8(0)
                                    .take());
            Bytes.ofLong(
                            ProgramRun.of(
                                            program,
                                            call.arguments(),
                                            shard,
                                            call.keys(),
                                            HybridTime.ofMillis(start),
                                            ProgramBudget.COMMAND)
                                    .costBytes())
                    .addTo(sum);
            shard.command(call).addTo(sum);
            shard.rows().forEach((key, row) -> key.concat(row.value()).addTo(sum));
        }
        return sum.getValue();
    }
}

package io.capstan.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.rdb.RdbWriter;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DumpTest {
    private final TestDatabase db = new TestDatabase();

    /// Payloads of Valkey 9.1, each with a command and its reply there.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
00c30a2802616261e01a010161625000380d25a59960a442|get k|abababababababababababababababababababab
12010212120000000300816102dffb02f270110104ff50006fb9d6d72f89bcc4|lrange k 0 -1|[a, -5, 70000]
0b10040000000200000090eefeff0100000050005b8bcc78c7bd8bf1|smembers k|[-70000, 1]
140d0d0000000200816102816202ff5000ac197e562a6e5829|smembers k|[a, b]
100c0c00000002008161020101ff50004b8c5a793445832f|hgetall k|[a, 1]
111717000000040081610283312e350481620283696e6604ff500004d0f1b48e84b1c6|zrange k 0 -1 withscores|[a, 1.5, b, inf]
150110000000000000000100000000000000011d1d0000000a0001010001010181610200010201000100018162020401ff0101010101000001010167010101010000000000000001000000000000000190eb6acda20100000101016390eb6acda201000090eb6acda201000001000000000000000100000000000000015000d4154ff6b2ecb1c8|xreadgroup group g c streams k 0|[[k, [[1-1, [a, b]]]]]
001b48594c4c01000000000000000000008060f38050b1844bfb80425a50005073c597281b17bd|pfadd k a b c|0
""")
    void aValueSurvivesRestoreAndDumpAndDamageIsAnError(String hex, String command, String reply) {
        byte[] payload = HexFormat.of().parseHex(hex);
        assertThat(restore(Bytes.wrap(payload))).isEqualTo("OK");
        assertThat(restore(((Reply.Bulk) db.call("dump", "k")).value())).isEqualTo("OK");
        assertThat(db.run(command)).isEqualTo(reply);
        assertThat(Long.parseLong(db.run("memory usage k"))).isPositive();
        for (int bit = 0; bit < 8 * (payload.length - 10); bit++) {
            byte[] damaged = payload.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(restore(Bytes.wrap(damaged))).contains("checksum");
            assertThat(
                            restore(
                                    new RdbWriter()
                                            .raw(Bytes.wrap(damaged, 0, damaged.length - 10))
                                            .finish(11)))
                    .matches("OK|-ERR Bad data format.*");
            db.run(command);
        }
    }

    private String restore(Bytes payload) {
        return TestDatabase.print(db.call("restore", "k", "0", Texts.of(payload), "replace"));
    }
}

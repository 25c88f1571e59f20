package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import org.junit.jupiter.api.Test;

final class BatchRunTest {
    @Test
    void theStoredFormStaysTheSame() {
        var run =
                new BatchRun(
                        "n",
                        1,
                        new BatchRun.Request(
                                new BatchRun.Owner("o", new HybridTime(11), 12),
                                2,
                                true,
                                "t",
                                13,
                                3),
                        new BatchRun.Position(4, 5, true, Bytes.utf8("k")),
                        new BatchRun.Totals(6, 7, 8, 9, 10));

        assertThat(run.encode().hex())
                .isEqualTo(
                        "016e0000000000000001"
                                + "016f000000000000000b0000000c"
                                + "00000002010174000000000000000d0000000000000003"
                                + "01000000040000000501016b"
                                + "0607080000000000000009000000000000000a");
        assertThat(BatchRun.decode(run.encode())).isEqualTo(run);
    }
}

package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import org.junit.jupiter.api.Test;

final class BatchRunTest {
    @Test
    void theStoredFormStaysTheSame() {
        var run =
                new BatchRun(
                        "n",
                        1,
                        new BatchRun.Request("o", 2, true, "t", 3),
                        new BatchRun.Position(4, 5, true, Bytes.utf8("k")),
                        new BatchRun.Totals(6, 7, 8, 9, 10));

        assertThat(run.encode().hex())
                .isEqualTo(
                        "016e0000000000000001"
                                + "016f000000020101740000000000000003"
                                + "01000000040000000501016b"
                                + "0607080000000000000009000000000000000a");
        assertThat(BatchRun.decode(run.encode())).isEqualTo(run);
    }
}

package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.TransactionId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The bytes of the requests about locks that cluster versions 14 and 16 add.
class LockMessagesTest {
    private static final Attempt ATTEMPT = new Attempt(new TransactionId(1, 2), 3);
    private static final List<Bytes> KEYS = List.of(Bytes.utf8("k"));

    @Test
    void theirBytesStayTheSame() {
        assertThat(
                        Stream.of(
                                        new TransactionQuery.UnlockKeys(ATTEMPT, KEYS),
                                        new TransactionQuery.PassQueue(ATTEMPT),
                                        new TransactionQuery.WeakenLocks(
                                                new HeldLocks(ATTEMPT, LockMode.SHARED, KEYS)),
                                        new TransactionQuery.HandOverLocks(
                                                7,
                                                0,
                                                1,
                                                List.of(
                                                        new HeldLocks(
                                                                ATTEMPT,
                                                                LockMode.EXCLUSIVE,
                                                                KEYS))))
                                .map(LockMessagesTest::hex))
                .containsExactly(
                        "140100000000000000020301016b",
                        "1501000000000000000203",
                        "1f010000000000000002030001016b",
                        "160000000000000007000101010000000000000002030101016b");
    }

    private static String hex(TransactionQuery query) {
        var out = new WireWriter();
        TransactionQueryCodec.INSTANCE.write(query, out);
        Bytes bytes = out.take();
        assertThat(TransactionQueryCodec.INSTANCE.read(new WireReader(bytes))).isEqualTo(query);
        return bytes.hex();
    }
}

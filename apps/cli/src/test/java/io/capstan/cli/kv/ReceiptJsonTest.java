package io.capstan.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.Address;
import io.capstan.client.net.Receipt;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Position;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReceiptJsonTest {
    @Test
    void theOrderOfFieldsIsFixedAndTheUnknownIsNull() {
        Receipt receipt =
                new Receipt(
                        Optional.of(Consistency.LINEARIZABLE),
                        Optional.empty(),
                        true,
                        new ShardId(3),
                        new Position.LogIndex(7),
                        Optional.empty(),
                        List.of("n1", "n2"),
                        List.of("n4"),
                        List.of(),
                        Optional.of(Duration.ofMillis(12)),
                        2,
                        Duration.ofNanos(1_500_900),
                        new Address("db", 7000));
        assertThat(ReceiptJson.write(receipt))
                .hasToString(
                        "{\"asked\":\"linearizable\",\"held\":null,\"scope\":\"each-shard\",\"shard\":3,"
                                + "\"position\":\"7\",\"stamp\":null,\"answered\":[\"n1\",\"n2\"],\"spares\":[\"n4\"],"
                                + "\"silent\":[],\"stalenessMillis\":12,\"attempts\":2,\"tookMicros\":1500,\"contact\":\"db:7000\"}");
    }
}

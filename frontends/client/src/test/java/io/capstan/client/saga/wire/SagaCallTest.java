package io.capstan.client.saga.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Freezes the bytes that clients send.
class SagaCallTest {
    @Test
    void everyCallKeepsItsBytes() {
        var start = new SagaCall.Start("a", SagaDefinition.named("b"), SagaValue.Fields.NONE);
        List<SagaCall> calls =
                List.of(
                        start,
                        new SagaCall.Find("a"),
                        new SagaCall.ListPage(true, Bytes.utf8("a"), 7),
                        new SagaCall.Resume("a", true),
                        new SagaCall.Compensate("a", false),
                        new SagaCall.Check(start));
        List<Bytes> encoded = calls.stream().map(SagaCall.CODEC::encode).toList();

        assertThat(encoded).map(SagaCall.CODEC::decode).isEqualTo(calls);
        assertThat(encoded)
                .map(Bytes::hex)
                .containsExactly(
                        "0101016101016200000500",
                        "01020161",
                        "010301016107",
                        "0104016101",
                        "0105016100",
                        "0106016101016200000500");
    }
}

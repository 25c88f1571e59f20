package io.capstan.saga.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.SqlStatement;
import io.capstan.client.saga.wire.SagaCodecs;
import io.capstan.core.Bytes;
import io.capstan.core.wire.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The files `NAME.v10.hex` hold what cluster version 10 stores. They never change.
class StoredFormsTest {
    private static final SagaValue VALUE =
            SagaValue.of(List.of(true, "text", 1.5, new SagaValue.Null()));
    private static final SagaAction KEYS =
            SagaAction.transaction(
                    new KeyOperation.Get("t", "k", "as"),
                    new KeyOperation.Put("t", "k", "v"),
                    new KeyOperation.Delete("t", "k"),
                    new KeyOperation.Add("t", "k", "1"),
                    new KeyOperation.Require("t", "k", KeyOperation.Comparison.AT_LEAST, "2"));
    private static final SagaAction SQL =
            SagaAction.sql("db", SqlStatement.of("SELECT $1", "x").expectingRows(1));
    private static final SagaAction HTTP =
            SagaAction.http("PUT", "http://s/").withHeader("A", "b").withBody(VALUE);
    private static final SagaPlan PLAN =
            new SagaPlan(
                    "id",
                    7,
                    "ann",
                    SagaDefinition.named("trip")
                            .then(SagaStep.of("a", KEYS).compensatedBy(SQL))
                            .then(
                                    SagaStep.of("b", HTTP)
                                            .asPivot()
                                            .withDeadline(Duration.ofSeconds(3)))
                            .withDeadline(Duration.ofSeconds(9)),
                    SagaValue.Fields.NONE.with("x", VALUE));

    @Test
    void storedAndSentFormsKeepTheirBytes() throws IOException {
        Instant now = Instant.ofEpochSecond(1_000);
        StepRecord running = StepRecord.pending("b").attempted(now);
        List<StepRecord> steps =
                List.of(
                        running.done(VALUE),
                        running.doubted().failed(StepRecord.Activity.OVERDUE, now, "why"));
        var record =
                new SagaRecord(
                        "id",
                        "trip",
                        "ann",
                        now,
                        now.plusSeconds(1),
                        new Lease(2, 3),
                        "n1",
                        SagaState.FAILING,
                        true,
                        false,
                        "reason",
                        steps,
                        List.of(
                                new SagaEvent(
                                        now,
                                        "n1",
                                        "b",
                                        SagaEvent.Kind.COMPENSATION_FAILED,
                                        "detail")));

        check("plan", StoredForms.PLAN, PLAN);
        check("record", StoredForms.RECORD, record);
        check("status", SagaCodecs.STATUS, record.status());
        check("applied", StoredForms.MARK, new StepMark.Applied(VALUE));
        check("compensated", StoredForms.MARK, new StepMark.Compensated());
        check("tombstone", StoredForms.MARK, new StepMark.Tombstone("why"));
    }

    private static <T> void check(String name, Codec<T> codec, T value) throws IOException {
        try (InputStream file = StoredFormsTest.class.getResourceAsStream(name + ".v10.hex")) {
            String hex = Bytes.wrap(file.readAllBytes()).utf8().strip();
            assertThat(codec.encode(value).hex()).as(name).isEqualTo(hex);
            assertThat(codec.decode(Bytes.wrap(HexFormat.of().parseHex(hex)))).isEqualTo(value);
        }
    }
}

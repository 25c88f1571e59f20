package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.recording.operation.ClientOperation;
import org.junit.jupiter.api.Test;

class ReadOriginCheckTest {
    private final InvariantTestHarness harness = new InvariantTestHarness();

    ReadOriginCheckTest() {
        harness.check(new ReadOriginCheck(harness.violations));
    }

    @Test
    void aReadFindsOnlyValuesWrittenToItsKey() {
        harness.write(1, "t/a", "v1", 1);
        harness.read(2, "t/a", Consistency.EVENTUAL, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
        harness.read(2, "t/b", Consistency.EVENTUAL, "v1", 1);
        assertThat(harness.explanation()).contains("No client has written v1 to this key.");
    }

    @Test
    void aRefusedWriteMustNotBeRead() {
        ClientOperation write = harness.invoke(1, ClientOperation.Kind.PUT, "t/a", "v1");
        harness.complete(write, ClientOperation.Result.REFUSED, "", 0);
        harness.read(2, "t/a", Consistency.EVENTUAL, "v1", 1);
        assertThat(harness.explanation())
                .contains("found the value of a refused write", "put t/a v1 = refused");
    }

    @Test
    void aWriteMustNotBeRefusedAfterItWasRead() {
        ClientOperation write = harness.invoke(1, ClientOperation.Kind.PUT, "t/a", "v1");
        harness.read(2, "t/a", Consistency.EVENTUAL, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
        harness.complete(write, ClientOperation.Result.REFUSED, "", 0);
        assertThat(harness.explanation()).contains("found the value of a refused write");
    }

    @Test
    void anUnchosenRegisterValueMayBeReadOnlyAtLevelsThatMayGoBackwards() {
        harness.createTable("t", "replication=quorum,conflict=lww,conditional=on");
        ClientOperation write = harness.invoke(1, ClientOperation.Kind.CAS, "t/a", "v1");
        harness.read(2, "t/a", Consistency.EVENTUAL, "v1", 1);
        harness.complete(write, ClientOperation.Result.MISMATCH, "", 0);
        assertThat(harness.explanation()).isEmpty();
        harness.read(2, "t/a", Consistency.MONOTONIC_READS, "v1", 1);
        assertThat(harness.explanation()).contains("found the value of a refused write");
    }

    @Test
    void aWriteOfUnknownOutcomeMayBeRead() {
        ClientOperation write = harness.invoke(1, ClientOperation.Kind.PUT, "t/a", "v1");
        harness.complete(write, ClientOperation.Result.UNKNOWN, "", 0);
        harness.read(2, "t/a", Consistency.EVENTUAL, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
    }
}

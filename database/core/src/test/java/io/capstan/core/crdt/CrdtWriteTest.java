package io.capstan.core.crdt;

import static io.capstan.core.crdt.CrdtUpdate.add;
import static io.capstan.core.crdt.CrdtUpdate.assign;
import static io.capstan.core.crdt.CrdtUpdate.delete;
import static io.capstan.core.crdt.CrdtUpdate.increment;
import static io.capstan.core.crdt.CrdtUpdate.remove;
import static io.capstan.core.crdt.Replica.KEY;
import static io.capstan.core.crdt.Replica.tag;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CrdtWriteTest {
    private final Replica a = new Replica(1);
    private final Replica b = new Replica(2);

    private void applyOnBoth(CrdtUpdate update) {
        a.write(tag(1, 1, 1_000), update.toPut(KEY));
        b.write(tag(1, 1, 1_000), update.toPut(KEY));
    }

    @Test
    void anIncrementThatTwoReplicasAppliedCountsOnce() {
        applyOnBoth(increment(5));
        b.update(increment(2));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("7");
    }

    @Test
    void itStillCountsOnceAfterTwoReplicasCorrectedItAndForgotIt() {
        applyOnBoth(increment(5));
        for (long passed : List.of(60_000L, 4_000_000L, 4_000_000L)) {
            a.exchange(b);
            a.settleAfter(passed);
            b.settleAfter(passed);
            a.update(increment(0));
            if (passed == 60_000) b.update(increment(0));
        }
        assertThat(a.state().updates.records).hasSize(1);
        assertThat(a.json()).isEqualTo("5");
    }

    @Test
    void aRetryIsRecognisedHoweverLongItsClientWentOnElsewhere() {
        applyOnBoth(increment(1));
        int more = 2 * CrdtLimits.MAX_REMEMBERED_OF_SERIES;
        for (int i = 0; i < more; i++) b.write(tag(1, 2 + i, ++b.millis), increment(1).toPut(KEY));
        assertThat(b.state().updates.records.size()).isLessThan(more);
        a.exchange(b);
        assertThat(a.json()).isEqualTo("" + (1 + more));
    }

    @Test
    void aLateCopyOfAForgottenUpdateIsRefused() {
        for (int i = 1; i <= CrdtLimits.MAX_REMEMBERED_OF_SERIES + 9; i++)
            a.write(tag(1, i, 1_000), increment(1).toPut(KEY));
        assertThat(a.write(tag(1, 2, 1_000), increment(1).toPut(KEY)))
                .contains(ErrorCode.FORGOTTEN);
    }

    @Test
    void soIsOneWhoseClientWasForgottenAltogether() {
        String longField = "f".repeat(CrdtLimits.MAX_REMEMBERED_BYTES / 2);
        for (int client = 1; client <= 2; client++)
            a.write(tag(client, 1, 1_000), increment(1).in(longField).toPut(KEY));
        assertThat(a.write(tag(1, 1, 1_000), increment(1).in(longField).toPut(KEY)))
                .contains(ErrorCode.FORGOTTEN);
    }

    @Test
    void anUpdateWithAnIdTakesEffectOnceInSeveralRequests() {
        for (Replica each : List.of(a, a, b)) each.update(increment(3).withId("order-1"));
        a.update(increment(3).withId("order-2"));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("6");
    }

    @Test
    void theSecondCopyOfAnUpdateDoesNotUndoItsRemoval() {
        applyOnBoth(add("x").in("s").and(increment(1).in("n")).and(assign("t").in("r")));
        a.update(delete());
        a.exchange(b);
        assertThat(a.json()).isEmpty();
    }

    @Test
    void thatCopyDoesNotTakeAnotherAdditionWithIt() {
        b.update(add("x"));
        applyOnBoth(add("x"));
        a.update(remove("x"));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("[\"x\"]");
    }

    @Test
    void aDeletionLeavesOnlyTheIncrementsThatItHasNotSeen() {
        a.update(increment(5).in("n"));
        a.exchange(b);
        b.update(delete().in("n"));
        a.update(increment(2).in("n"));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("{\"n\":2}");
    }

    @Test
    void aReplicaThatHasRemovedItsDeletionDoesNotBringBackWhatItDeleted() {
        b.update(add("x"));
        a.exchange(b);
        a.update(delete());
        b.update(add("y"));
        b.merge(a.row);
        a.row = null;
        a.update(add("z"));
        a.update(add("z"));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("[\"y\",\"z\"]");
    }

    @Test
    void repeatedAdditionsOfAnElementLeaveOne() {
        for (Replica each : List.of(a, b, a, b)) {
            each.update(add("x"));
            a.exchange(b);
        }
        a.settleAfter(60_000);
        a.update(add("y"));
        assertThat(a.state().at(new Place(List.of(), CrdtType.SET, "x"))).hasSize(1);
    }

    @Test
    void aRegisterKeepsTheAssignmentThatBeganLast() {
        a.write(tag(1, 1, 990), assign("later").toPut(KEY));
        a.write(tag(2, 1, 980), assign("earlier").toPut(KEY));
        assertThat(a.json()).isEqualTo("\"later\"");
    }

    @Test
    void anotherTypeIsRefusedUnlessTheUpdateDeletesFirst() {
        a.update(increment(1).in("n"));
        for (CrdtUpdate wrong :
                List.of(
                        increment(1),
                        add("x").in("n"),
                        remove("x").in("n"),
                        increment(1).in("n", "m"),
                        add("x").and(assign("y")).in("new")))
            assertThat(a.update(wrong)).contains(ErrorCode.WRONG_TYPE);
        assertThat(a.update(delete().and(add("x")))).isEmpty();
        assertThat(a.json()).isEqualTo("[\"x\"]");
    }

    @Test
    void typesThatWereCreatedConcurrentlyAreAllKeptAndCanBeRestored() {
        a.update(increment(1));
        b.update(add("x"));
        a.exchange(b);
        assertThat(a.update(increment(1))).isEmpty();
        Replica restored = new Replica(3);
        restored.put(a.json(), Bytes.EMPTY);
        assertThat(restored.json()).isEqualTo("{\"$mixed\":[2,[\"x\"]]}");
    }

    @Test
    void aFullValueCanShrinkButNotGrow() {
        String half = "x".repeat(CrdtLimits.MAX_BYTES / 2);
        a.update(add(half + 1));
        b.update(add(half + 2));
        assertThat(a.update(add(half + 3))).contains(ErrorCode.VALUE_FULL);
        a.exchange(b);
        assertThat(a.update(add("small"))).contains(ErrorCode.VALUE_FULL);
        assertThat(a.update(remove(half + 1))).isEmpty();
    }

    @Test
    void aCounterDoesNotOverflow() {
        a.update(increment(Long.MAX_VALUE));
        assertThat(a.update(increment(1))).contains(ErrorCode.VALUE_FULL);
        assertThat(a.update(increment(Long.MIN_VALUE))).isEmpty();
    }

    @Test
    void aPutCreatesAValueAndReplacesOneOnlyWithItsContext() {
        String json = "{\"m\":{\"n\":-3},\"r\":\"é\\n\\\"\",\"s\":[\"a\",\"b\"]}";
        assertThat(a.put(json, Bytes.EMPTY)).isEmpty();
        assertThat(a.put(json, Bytes.EMPTY)).isEmpty();
        assertThat(a.json()).isEqualTo(json);
        assertThat(a.put("4", Bytes.EMPTY)).contains(ErrorCode.TOO_MANY_SIBLINGS);
        assertThat(a.put(" 4 ", a.context())).isEmpty();
        assertThat(a.json()).isEqualTo("4");
    }

    @Test
    void aPutOfAnythingElseIsRefused() {
        for (String bad :
                List.of(
                        "",
                        "hello",
                        "1.5",
                        "[]",
                        "{}",
                        "[1]",
                        "\"a",
                        "\"\\u0001\"",
                        "\"\\ud800\"",
                        "{\"a\":1,\"a\":2}",
                        "{\"a\":".repeat(9_999),
                        "{\"$mixed\":[".repeat(9_999)))
            assertThat(a.put(bad, Bytes.EMPTY)).as(bad).contains(ErrorCode.MALFORMED);
        Bytes update = add("x").in("s").toPut(KEY).value();
        for (int end = 1; end < update.length(); end++)
            assertThat(a.write(new Mutation.Put(KEY, update.slice(0, end))))
                    .contains(ErrorCode.MALFORMED);
        assertThat(
                        CrdtWrite.refusal(List.of(increment(1).toPut(KEY), increment(1).toPut(KEY)))
                                .map(Outcome.Refused::code))
                .contains(ErrorCode.MALFORMED);
    }

    @Test
    void aContextMustBeIntactAndKnown() {
        b.update(add("x"));
        assertThat(a.update(delete().withContext(b.context()))).contains(ErrorCode.CONTEXT_AHEAD);
        assertThat(b.write(new Mutation.Delete(Bytes.utf8("other"), b.context())))
                .contains(ErrorCode.CONTEXT_REFUSED);
        assertThat(b.write(new Mutation.Delete(KEY))).contains(ErrorCode.CONTEXT_REFUSED);
    }

    @Test
    void theFormatsKeepTheirBytes() {
        CrdtUpdate update = increment(5).in("n").and(add("x").in("s")).and(assign("t").in("r"));
        applyOnBoth(update);
        a.exchange(b);
        a.settleAfter(60_000);
        a.update(add("x").in("s"));
        Bytes state = Objects.requireNonNull(a.row).versions().getFirst().value().orElseThrow();
        CrdtUpdate all =
                update.and(remove("y")).and(delete()).withId("i").withContext(Bytes.utf8("c"));
        assertThat(all.toPut(KEY).value().hex())
                .isEqualTo(
"""
c1010169050001016e0000000000000005020101730178010101720174030001\
790400000163\
""");
        assertThat(a.context().hex())
                .isEqualTo(
"""
0202000000000000000101020000000000000002010101016e00000000000000\
010101020000000000000000000000000000000001016e000000000000000201\
010100000000000000010000000000000005d4de561b\
""");
        assertThat(state.hex())
                .isEqualTo(
"""
010301016e000002000000000000000101010200000000000000000000000000\
0000000000000000000000000000000000000000000000000000000002010101\
0000000000000001000000000000000500000000000000000000000000000000\
0000010172010002000000000000000101010000000003e80000000000000000\
0001010174000000000000000201010000000003e80000000000000000000101\
0174010173020178030000000000000001010101000000000000000101020000\
0000000000010102000000000000000002010101000000000000000101020002\
0000000000000001010200000000000000010101000000000000000201010101\
016e00000000000000050100000000000000010102ffffffffffffffff03e807\
c9b9df0180804080804000000000000000650101000000000000000101020001\
c9dc03d9aa04808040808040\
""");
    }
}

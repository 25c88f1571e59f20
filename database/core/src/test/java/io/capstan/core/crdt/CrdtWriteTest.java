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
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.wire.ResultCodec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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

    /// An increment by 1 as its client sends it.
    private static Optional<ErrorCode> count(Replica at, long client, long number, long retried) {
        return at.write(tag(client, number, at.millis), retried, increment(1).toPut(KEY));
    }

    @Test
    void itStillCountsOnceAfterTwoReplicasCorrectedItHoweverLateTheyMeet() {
        applyOnBoth(increment(5));
        a.exchange(b);
        for (Replica each : List.of(a, a, b)) {
            each.completeAfter(86_400_000);
            each.update(increment(0));
        }
        for (int i = 0; i < 2; i++) {
            a.exchange(b);
            a.settleAfter(60_000);
            a.update(increment(0));
            assertThat(a.json()).isEqualTo("5");
        }
        assertThat(a.state().updates.records).hasSize(1);
    }

    @Test
    void aRowRemembersLittleMoreThanTheRetriedUpdatesAndEachClientsLast() {
        for (int i = 1; i <= 60; i++) count(a, 1, i, i > 20 ? 20 : 0);
        assertThat(a.state().updates.records).hasSize(CrdtLimits.MAX_CONFIRMED_UPDATES + 3);
        count(b, 1, 20, 0);
        a.exchange(b);
        assertThat(a.json()).isEqualTo("60");
    }

    @Test
    void aLateCopyOfAForgottenUpdateIsNotApplied() {
        for (int i = 1; i <= 30; i++) count(a, 1, i, 0);
        assertThat(count(a, 1, 2, 0)).contains(ErrorCode.FORGOTTEN);
    }

    @Test
    void aRowThatCannotRememberMoreRefusesNewClientsUntilAllCopiesHaveArrived() {
        count(a, 1, 1, 0);
        CrdtState full = a.state();
        UpdateRecord record = full.updates.records.firstEntry().getValue();
        for (int client = 2; client <= CrdtLimits.MAX_OPEN_UPDATES; client++)
            full.updates.add(tag(client, 1, 0).id(), record);
        a.hold(full);
        assertThat(count(a, 0, 1, 0)).contains(ErrorCode.OVERLOADED);
        assertThat(count(a, 1, 2, 0)).isEmpty();
        assertThat(a.update(delete())).isEmpty();
        a.completeAfter(60_000);
        assertThat(count(a, 0, 1, 0)).isEmpty();
    }

    @Test
    void aContextThatHasSeenOneCopyIsRefusedOnceTheCopiesAreForgotten() {
        applyOnBoth(add("x"));
        Bytes old = a.context();
        a.exchange(b);
        a.settleAfter(60_000);
        assertThat(a.update(remove("x").withContext(old))).contains(ErrorCode.CONTEXT_AHEAD);
        assertThat(a.update(remove("x"))).isEmpty();
        assertThat(a.json()).isEmpty();
    }

    @Test
    void aDeletedCopyLeavesNothingThatTheRemovalOfTheRowCouldBringBack() {
        applyOnBoth(increment(5));
        a.update(delete());
        for (int i = 0; i < 2; i++) {
            a.exchange(b);
            a.settleAfter(60_000);
            a.update(delete());
        }
        a.exchange(b);
        a.row = null;
        a.update(increment(1));
        a.exchange(b);
        assertThat(a.json()).isEqualTo("1");
    }

    @Test
    void restartsDoNotEnlargeACounter() {
        a.update(increment(5));
        a.exchange(b);
        a.restart();
        a.update(increment(2));
        assertThat(a.state().weight()).isEqualTo(b.state().weight());
        b.update(delete());
        a.exchange(b);
        assertThat(a.json()).isEqualTo("2");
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
        Mutation.Put update = add("x").in("s").toPut(KEY);
        for (int end = 0; end < update.value().length(); end++)
            assertThat(
                            a.write(
                                    new Mutation.Put(
                                            KEY, update.value().slice(0, end), update.context())))
                    .contains(ErrorCode.MALFORMED);
        assertThat(
                        CrdtWrite.refusal(List.of(increment(1).toPut(KEY), increment(1).toPut(KEY)))
                                .map(Refusal::code))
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
        a.completeAfter(60_000);
        a.update(add("x").in("s"));
        Bytes state = Objects.requireNonNull(a.row).versions().getFirst().value().orElseThrow();
        CrdtUpdate all =
                update.and(remove("y")).and(delete()).withId("i").withContext(Bytes.utf8("c"));
        assertThat(ReleasedRequests.context(7).hex()).isEqualTo("c10000000000000007");
        assertThat(ResultCodec.INSTANCE.encode(new Result.WrittenByRetry()).hex()).isEqualTo("09");
        assertThat(all.toPut(KEY).value().hex())
                .isEqualTo(
"""
010169050001016e0000000000000005020101730178010101720174030001\
790400000163\
""");
        assertThat(a.context().hex())
                .isEqualTo(
"""
0202000000000000000101020000000000000002010101016e00000000000000\
010101000000000000000101020000000000000000000000000000000001016e\
0000000000000002010100000000000000020101000000000000000100000000\
00000005da769684\
""");
        assertThat(state.hex())
                .isEqualTo(
"""
010301016e00000200000000000000010101000000000000000101020000000\
000000000000000000000000000000000000000000201010000000000000002\
010100000000000000010000000000000005000101720100020000000000000\
00101010000000003e800000000000000000001010174000000000000000201\
010000000003e80000000000000000000101017401017302017803000000000\
000000101010100000000000000010102000000000000000101020000000000\
000000020101010000000000000001010200020000000000000001010200000\
000000000010101000000000000000201010101016e00000000000000050100\
000000000000010102ffffffffffffffffc9dc03ffffffffffffffff7f00000\
0000000006501010000000000000001010200d9aa04ffffffffffffffff7f\
""");
    }
}

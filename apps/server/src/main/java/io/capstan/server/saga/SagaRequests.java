package io.capstan.server.saga;

import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.wire.SagaCall;
import io.capstan.client.saga.wire.SagaCodecs;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaListing;
import io.capstan.server.security.Caller;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Carries out one client's request about sagas, and audits it.
///
/// Invariants
/// 1. The owner of a new saga is the user who has logged in. No request can name another.
/// 2. To a user who does not administer all tables, another's saga looks like none.
record SagaRequests(SagaEngine engine, SagaAccess access) {
    NodeOutcome answer(Caller caller, Bytes body) {
        SagaCall call;
        try {
            call = SagaCall.CODEC.decode(body);
        } catch (MalformedDataException e) {
            return new Refusal(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
        NodeOutcome outcome = outcome(caller, call);
        if (!call.onlyReads() || outcome instanceof Refusal)
            change(call).ifPresent(what -> access.audit(caller, what, outcome));
        return call.onlyReads() ? Refusal.asFinal(outcome) : outcome;
    }

    private NodeOutcome outcome(Caller caller, SagaCall call) {
        try {
            return carryOut(caller, call);
        } catch (CapstanException failure) {
            return failure.outcome();
        }
    }

    private NodeOutcome carryOut(Caller caller, SagaCall call) {
        String user = caller.user();
        return switch (call) {
            case SagaCall.Start it ->
                    done(it.id(), engine.run(user, it.id(), it.definition(), it.input()));
            case SagaCall.Check(SagaCall.Start it) -> {
                engine.check(user, it.id(), it.definition(), it.input());
                yield rows(List.of(), Bytes.EMPTY);
            }
            case SagaCall.Find(String id) -> done(id, visible(caller, id));
            case SagaCall.Resume(String id, boolean skip) ->
                    done(id, engine.resume(visible(caller, id).id(), user, skip));
            case SagaCall.Compensate(String id, boolean force) ->
                    done(id, engine.compensate(visible(caller, id).id(), user, force));
            case SagaCall.ListPage wanted -> {
                int limit = Math.clamp(wanted.limit(), 1, SagaCall.ListPage.MAX_LIMIT);
                SagaListing page =
                        engine.list(
                                access.onlyOwner(caller),
                                wanted.unfinishedOnly(),
                                wanted.after(),
                                limit);
                yield done(withShortIds(page.sagas()), page.next());
            }
        };
    }

    private SagaStatus visible(Caller caller, String id) {
        return engine.find(id, access.onlyOwner(caller)).orElseThrow(() -> SagaEngine.unknown(id));
    }

    /// The client goes on with the id that it gets.
    private static NodeOutcome done(String askedId, SagaStatus saga) {
        return done(List.of(saga.withId(askedId)), Bytes.EMPTY);
    }

    /// Only namesakes keep their full ids.
    private static List<SagaStatus> withShortIds(List<SagaStatus> sagas) {
        List<String> names = sagas.stream().map(saga -> SagaId.parse(saga.id()).name()).toList();
        return IntStream.range(0, sagas.size())
                .mapToObj(i ->
                        Collections.frequency(names, names.get(i)) == 1
                                ? sagas.get(i).withId(names.get(i))
                                : sagas.get(i))
                .toList();
    }

    private static NodeOutcome done(List<SagaStatus> sagas, Bytes continuation) {
        List<Row> rows =
                sagas.stream()
                        .map(saga ->
                                new Row(
                                        Bytes.utf8(saga.id()),
                                        SagaCodecs.STATUS.encode(saga),
                                        HybridTime.ZERO))
                        .toList();
        return rows(rows, continuation);
    }

    private static NodeOutcome rows(List<Row> rows, Bytes continuation) {
        return new Outcome.Done(
                new Result.Rows(rows, continuation),
                ShardId.SYSTEM,
                ReadPosition.atIndex(0, HybridTime.ZERO),
                HybridTime.ZERO);
    }

    /// What the request changes, or asks whether it may. Inputs are left out, like all values.
    private static Optional<String> change(SagaCall call) {
        return switch (call) {
            case SagaCall.Start start ->
                    Optional.of("start saga " + start.id() + " of " + start.definition().name());
            case SagaCall.Resume(String id, boolean skip) ->
                    Optional.of("resume saga " + id + (skip ? " with a skip" : ""));
            case SagaCall.Compensate(String id, boolean force) ->
                    Optional.of("compensate saga " + id + (force ? " by force" : ""));
            case SagaCall.Check(SagaCall.Start start) -> change(start);
            case SagaCall.Find _, SagaCall.ListPage _ -> Optional.empty();
        };
    }
}

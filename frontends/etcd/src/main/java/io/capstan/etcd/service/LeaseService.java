package io.capstan.etcd.service;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.etcd.auth.Access;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.call.Method;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.space.Quota;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The service `Lease`. To use, renew or revoke a lease, a user must be allowed to write all keys
/// that are attached to it.
record LeaseService(Keyspace keyspace, Access access, Quota quota) {
    /// While a stream has more renewals waiting, its client is slowed down.
    private static final int MAX_WAITING_RENEWALS = 1024;

    /// More renewals of a stream wait until the earlier ones are answered.
    private static final int MAX_RENEWALS_IN_FLIGHT = 64;

    /// A check reads a lease's keys in small pages, and skips the rest of a permitted range.
    private static final int CHECKED_PAGE_BYTES = 16 << 10;

    private static final int LISTED_PAGE_BYTES = 4000 << 10;

    /// What a page takes in memory until the answer is sent, in multiples of its size.
    private static final int PAGE_COPIES = 4;

    /// Fails unless the user may write the keys of these leases.
    Promise<Nothing> authorize(Call call, List<Long> ids) {
        if (access.isUnrestricted(call)) return Promise.done();
        return Promise.forEach(
                ids.stream().filter(id -> id != 0).distinct().toList(),
                id -> authorizeFrom(call, id, Bytes.EMPTY));
    }

    private Promise<Nothing> authorizeFrom(Call call, long id, Bytes first) {
        return read(call, new Answer.LeaseRequest(id, true, first, CHECKED_PAGE_BYTES))
                .then(answer -> {
                    Answer.LeasePage page = permitted(call, Privilege.WRITE, answer);
                    Bytes next =
                            page.more()
                                    ? access.allowedUntil(
                                            call, Privilege.WRITE, page.keys().getLast())
                                    : Bytes.EMPTY;
                    return next.isEmpty() ? Promise.done() : authorizeFrom(call, id, next);
                });
    }

    private Promise<Answer> read(Call call, Answer.LeaseRequest request) {
        return call.require(
                keyspace.runPatiently(call, Step.TIME_TO_LIVE, Protobuf.encode(request)));
    }

    private Answer.LeasePage permitted(Call call, Privilege privilege, Answer answer) {
        Answer.LeasePage page = answer.as(Answer.LeasePage.class);
        for (Bytes key : page.keys()) access.require(call, privilege, Keys.only(key));
        return page;
    }

    void grant(Call call, Lease.GrantRequest request, Bytes encoded) {
        access.requireSome(call, Privilege.WRITE);
        quota.admit(call, encoded.length())
                .then(_ -> keyspace.run(call, Step.GRANT, request))
                .whenDone(call::reply, call::fail);
    }

    void revoke(Call call, Lease.Id request, Bytes encoded) {
        access.requireSome(call, Privilege.WRITE);
        authorize(call, List.of(request.id()))
                .then(_ -> keyspace.run(call, Step.REVOKE, request))
                .whenDone(
                        answer -> {
                            if (answer.kind() != Answer.Kind.OPENED) call.reply(answer);
                            else
                                call.after(
                                        keyspace.complete(call, answer),
                                        _ -> call.reply(answer.revision() + 1));
                        },
                        call::fail);
    }

    void timeToLive(Call call, Lease.TimeToLiveRequest request, Bytes encoded) {
        listKeysAfter(call, request, new ArrayList<>());
    }

    private void listKeysAfter(Call call, Lease.TimeToLiveRequest request, List<Bytes> keys) {
        Bytes first = keys.isEmpty() ? Bytes.EMPTY : keys.getLast().concat(Keys.ZERO);
        call.after(
                read(
                        call,
                        new Answer.LeaseRequest(
                                request.id(), request.keys(), first, LISTED_PAGE_BYTES)),
                answer -> {
                    Answer.LeasePage page = permitted(call, Privilege.READ, answer);
                    if (page.grantedTtl() == 0) keys.clear();
                    keys.addAll(page.keys());
                    if (!page.more())
                        call.reply(
                                answer.revision(),
                                new Lease.TimeToLiveResponse(
                                        null, page.id(), page.ttl(), page.grantedTtl(), keys));
                    else if (call.memory().tryTake((long) PAGE_COPIES * LISTED_PAGE_BYTES))
                        listKeysAfter(call, request, keys);
                    else call.close(EtcdError.NO_MEMORY.status());
                });
    }

    void list(Call call, Header.Empty request, Bytes encoded) {
        access.requireSome(call, Privilege.READ);
        keyspace.run(call, Step.LEASES, Bytes.EMPTY).whenDone(call::reply);
    }

    Method.Receiver<Lease.Id> keepAlive(Call call) {
        Renewals renewals = new Renewals(call);
        call.exchange().onWritable(renewals::advance);
        return renewals;
    }

    private static final class Renewal {
        final Lease.Id lease;
        @Nullable Answer answer;

        Renewal(Lease.Id lease) {
            this.lease = lease;
        }
    }

    /// One stream of renewals. They run at the same time, and are answered in order.
    private final class Renewals implements Method.Receiver<Lease.Id> {
        private final Call call;
        private final ArrayDeque<Renewal> waiting = new ArrayDeque<>();
        private final ArrayDeque<Renewal> inFlight = new ArrayDeque<>();
        private boolean hasEnded;
        private boolean isPaused;

        Renewals(Call call) {
            this.call = call;
        }

        @Override
        public void request(Lease.Id lease, Bytes encoded) {
            access.requireSome(call, Privilege.WRITE);
            waiting.add(new Renewal(lease));
            advance();
        }

        @Override
        public void end() {
            hasEnded = true;
            advance();
        }

        void advance() {
            while (!inFlight.isEmpty() && inFlight.element().answer != null) {
                Answer answer = Objects.requireNonNull(inFlight.remove().answer);
                call.send(
                        call.message(answer.revision(), answer.body().length()).raw(answer.body()));
            }
            while (!waiting.isEmpty()
                    && inFlight.size() < MAX_RENEWALS_IN_FLIGHT
                    && call.isWritable()) renew(waiting.remove());
            if (isPaused != (waiting.size() > MAX_WAITING_RENEWALS)) {
                isPaused = !isPaused;
                call.exchange().pauseBody(isPaused);
            }
            if (hasEnded && waiting.isEmpty() && inFlight.isEmpty()) call.close(Status.OK);
        }

        private void renew(Renewal renewal) {
            inFlight.add(renewal);
            authorize(call, List.of(renewal.lease.id()))
                    .then(_ ->
                            keyspace.runPatiently(call, Step.RENEW, Protobuf.encode(renewal.lease)))
                    .whenDone(
                            call.then(answer -> {
                                renewal.answer = answer;
                                advance();
                            }),
                            call::fail);
        }
    }
}

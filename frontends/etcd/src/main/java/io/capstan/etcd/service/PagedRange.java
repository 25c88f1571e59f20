package io.capstan.etcd.service;

import io.capstan.client.Promise;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Selection;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RangeResponse;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;

/// Reads a range in pages, all at one revision. What it collects is charged to the call.
final class PagedRange {
    /// The most that a node collects for one answer; a longer range is refused.
    private static final long MAX_ANSWER_BYTES = 128 << 20;

    private final Keyspace keyspace;
    private final Call call;
    private final long revision;
    private final Selection selection;
    private final Promise<RangeResponse> result = new Promise<>();
    private long chargedBytes;

    PagedRange(Keyspace keyspace, Call call, RangeRequest request, long revision) {
        this.keyspace = keyspace;
        this.call = call;
        this.revision = revision;

        selection = new Selection(request);
    }

    Promise<RangeResponse> read(Keys rest) {
        RangeRequest page =
                selection.needsValues()
                        ? RangeRequest.of(rest, 0, revision)
                        : RangeRequest.count(rest, revision);
        keyspace.run(call, Step.PAGE, page)
                .whenDone(answer -> {
                    if (answer.isDone()) add(answer.as(Answer.Page.class), rest);
                    else fail(answer.status());
                });
        return result;
    }

    private void add(Answer.Page page, Keys asked) {
        for (KeyValue kv : page.kvs()) if (selection.counts(kv)) selection.add(detached(kv));
        if (selection.bytes() > MAX_ANSWER_BYTES) fail(EtcdError.ANSWER_TOO_LARGE.status());
        else if (!charge()) fail(EtcdError.NO_MEMORY.status());
        else if (!page.more() || asked.isSingle()) result.complete(selection.response(null));
        else if (!call.isClosed()) read(asked.from(page.rest()));
    }

    /// One key that passes a filter would otherwise keep its whole page on the heap.
    private static KeyValue detached(KeyValue kv) {
        return new KeyValue(
                kv.key().compact(),
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                kv.value().compact(),
                kv.lease());
    }

    private boolean charge() {
        long missing = selection.heapBytes() - chargedBytes;
        if (missing <= 0) return true;
        if (!call.memory().tryTake(missing)) return false;
        chargedBytes += missing;
        return true;
    }

    private void fail(Status status) {
        call.memory().release(chargedBytes);
        result.fail(new StatusException(status));
    }
}

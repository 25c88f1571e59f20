package io.capstan.gatewaysim.redis;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.queue.QueueChecker;
import io.capstan.checker.queue.QueueGuarantee;
import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Producers and blocking consumers of jobs, which are long enough to fill several pages.
///
/// Law: the [QueueChecker] finds the queue linearizable. So no acknowledged job is lost, and none
/// is delivered twice. Only a `BRPOP` of unknown outcome may take a job with it; the other commands
/// leave it among the unfinished ones. A gateway puts back what it has popped for a client that has
/// left, so the queue of `BRPOP` need not keep its order.
final class JobQueue implements Program {
    private static final int JOB_BYTES = 500;
    private static final int MAX_JOBS_AT_ONCE = 5;

    /// How consumers take jobs.
    enum Style {
        BRPOP,
        BLMOVE,
        XREADGROUP
    }

    /// `receipt` names the job in the command that finishes it.
    private record Job(long number, String receipt) {}

    private final RedisClients clients;
    private final Style style;
    private final String key;
    private final String unfinished;
    private final List<RecordedOperation> history = new ArrayList<>();
    private final SortedSet<Long> delivered = new TreeSet<>();
    private final SortedSet<Long> finished = new TreeSet<>();

    JobQueue(RedisClients clients, Style style) {
        this.clients = clients;
        this.style = style;
        key = "jobs-" + style;
        unfinished = "unfinished-" + style;
    }

    @Override
    public void prepare(Runnable done) {
        if (style != Style.XREADGROUP) done.run();
        else clients.createGroup(key, done);
    }

    @Override
    public void step(Runnable done) {
        if (clients.random.chance(0.35)) produce(done);
        else consume(clients.random.between(1, 1_500), _ -> done.run());
    }

    private void produce(Runnable done) {
        List<Long> numbers =
                Stream.generate(clients::nextNumber)
                        .limit(clients.random.between(1, MAX_JOBS_AT_ONCE))
                        .toList();
        String add = style == Style.XREADGROUP ? "XADD " + key + " * job " : "LPUSH " + key + " ";
        long begun = clients.nextNumber();
        clients.call(
                numbers.stream().map(number -> add + Replies.padded(number, JOB_BYTES)).toList(),
                replies -> {
                    for (int i = 0; i < numbers.size(); i++)
                        record("enqueue", begun, outcome(replies.get(i)), Value.of(numbers.get(i)));
                    done.run();
                });
    }

    private void consume(long waitMillis, Consumer<Reply> then) {
        String command =
                switch (style) {
                    case BRPOP -> "BRPOP " + key + " " + waitMillis / 1000.0;
                    case BLMOVE ->
                            "BLMOVE "
                                    + key
                                    + " "
                                    + unfinished
                                    + " RIGHT LEFT "
                                    + waitMillis / 1000.0;
                    case XREADGROUP ->
                            "XREADGROUP GROUP g c COUNT 1 BLOCK "
                                    + waitMillis
                                    + " STREAMS "
                                    + key
                                    + " >";
                };
        long begun = clients.nextNumber();
        clients.call(
                command,
                reply -> {
                    if (Replies.isAnswer(reply) && !(reply instanceof Reply.Null)) {
                        Job job = jobs(reply).getFirst();
                        deliver(job, begun);
                        finish(job, () -> then.accept(reply));
                        return;
                    }
                    if (Replies.isAnswer(reply) || style == Style.BRPOP)
                        record("dequeue", begun, outcome(reply), Value.nil());
                    then.accept(reply);
                });
    }

    private List<Job> jobs(Reply reply) {
        return switch (style) {
            case BRPOP -> List.of(element(Replies.items(reply).getLast()));
            case BLMOVE ->
                    reply instanceof Reply.Array(List<Reply> items)
                            ? items.stream().map(JobQueue::element).toList()
                            : List.of(element(reply));
            case XREADGROUP -> Replies.entries(reply).stream().map(JobQueue::entry).toList();
        };
    }

    private static Job element(Reply element) {
        return new Job(Replies.number(element), Replies.text(element));
    }

    private static Job entry(Reply entry) {
        List<Reply> parts = Replies.items(entry);
        return new Job(
                Replies.number(Replies.items(parts.getLast()).getLast()),
                Replies.text(parts.getFirst()));
    }

    private void deliver(Job job, long begun) {
        delivered.add(job.number);
        record("dequeue", begun, OperationOutcome.OK, Value.of(job.number));
    }

    private void finish(Job job, Runnable done) {
        if (style == Style.BRPOP) {
            done.run();
            return;
        }
        String command =
                style == Style.BLMOVE ? "LREM " + unfinished + " 0 " : "XACK " + key + " g ";
        clients.call(
                command + job.receipt,
                reply -> {
                    if (Replies.isAnswer(reply)) {
                        finished.add(job.number);
                        clients.check(
                                Replies.number(reply) == 1,
                                ViolationCollector.LINEARIZABILITY,
                                "job %s of %s was unfinished %s times",
                                job.number,
                                key,
                                Replies.number(reply));
                    }
                    done.run();
                });
    }

    private static OperationOutcome outcome(Reply reply) {
        if (Replies.isAnswer(reply)) return OperationOutcome.OK;
        return Replies.isUnknown(reply) ? OperationOutcome.INFO : OperationOutcome.FAIL;
    }

    private void record(String function, long begun, OperationOutcome outcome, Value job) {
        SourceLocation location = SourceLocation.withoutSource(begun);
        OperationSpan span = OperationSpan.of(begun, outcome, begun, clients.nextNumber());
        history.add(
                new RecordedOperation(
                        span, function, Value.nil(), job, job, false, location, location));
    }

    @Override
    public void audit(Runnable done) {
        long begun = clients.nextNumber();
        consume(
                1,
                reply -> {
                    if (!Replies.isAnswer(reply)) clients.later(() -> audit(done));
                    else if (!(reply instanceof Reply.Null)) audit(done);
                    else if (style == Style.BRPOP) check(begun, List.of(), done);
                    else
                        clients.insist(
                                style == Style.BLMOVE
                                        ? "LRANGE " + unfinished + " 0 -1"
                                        : "XREADGROUP GROUP g c STREAMS " + key + " 0",
                                rest -> check(begun, jobs(rest), done));
                });
    }

    /// An unfinished job that no consumer has seen counts as delivered at some time of the run.
    private void check(long emptySince, List<Job> rest, Runnable done) {
        for (Job job : rest) {
            clients.check(
                    !finished.contains(job.number),
                    ViolationCollector.LINEARIZABILITY,
                    "the finished job %s of %s has returned",
                    job.number,
                    key);
            if (delivered.contains(job.number)) continue;
            clients.mark(RedisPlan.Mark.JOB_RECOVERED);
            deliver(job, 0);
        }
        record("drain", emptySince, OperationOutcome.OK, Value.nil());
        history.sort(Comparator.comparingLong(operation -> operation.span().invoked()));
        try {
            QueueChecker.check(
                            history,
                            style == Style.BRPOP
                                    ? QueueGuarantee.EXACTLY_ONCE
                                    : QueueGuarantee.LINEARIZABLE,
                            CheckLimits.standard())
                    .violations()
                    .forEach(found ->
                            clients.check(
                                    false,
                                    ViolationCollector.LINEARIZABILITY,
                                    "in %s, %s",
                                    key,
                                    found.lines()));
        } catch (MalformedHistoryException e) {
            throw new IllegalStateException("the workload recorded an invalid history", e);
        }
        done.run();
    }
}

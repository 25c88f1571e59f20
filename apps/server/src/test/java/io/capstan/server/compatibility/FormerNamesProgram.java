package io.capstan.server.compatibility;

import io.capstan.client.Asks;
import io.capstan.client.Audit;
import io.capstan.client.Finished;
import io.capstan.client.Wish;
import io.capstan.client.net.Address;
import io.capstan.client.net.Answer;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterMap;
import io.capstan.client.net.Comparison;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Receipted;
import io.capstan.client.net.Siblings;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.Parsed;
import io.capstan.core.consistency.PolicyOptions;
import io.capstan.core.consistency.PolicyVerdict;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Reached;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.Replies;
import io.capstan.core.request.Administer;
import io.capstan.core.request.Ask;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Evidence;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.version.Conflict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// A client program that uses the names of the first release only. It must never have to change:
/// where it no longer compiles or runs, the programs of others do not either.
@SuppressWarnings("deprecation")
final class FormerNamesProgram {
    private static final Bytes KEY = Bytes.utf8("stock");

    private final CapstanClient client;

    FormerNamesProgram(CapstanClient client) {
        this.client = client;
    }

    void run() {
        makeTables();
        readAndWrite(client.table("strong"));
        conditions(client.table("strong", Wish.at(Consistency.LINEARIZABLE)));
        receipts(client.table("strong").receipted());
        siblings(client.table("baskets").from(Replies.MAJORITY));
        requests(client.table("strong"));
        catalog();
        levels();
    }

    private void makeTables() {
        client.createTable(
                "strong",
                new TablePolicy(
                        "raft",
                        3,
                        2,
                        Partitioning.HASH,
                        Duration.ofMinutes(10),
                        Consistency.LINEARIZABLE,
                        Optional.empty()));
        PolicyVerdict verdict =
                PolicyOptions.read(Map.of("replication", "quorum", "conflict", "siblings"));
        client.createTable(new Administer.CreateTable("baskets", verdict.accepted(), false));
        QuorumPolicy quorum =
                new QuorumPolicy(Replies.ONE, Replies.exactly(2), Conflict.LWW, Duration.ZERO);
        client.createTable(
                "clicks",
                new TablePolicy(
                        "quorum",
                        3,
                        1,
                        Partitioning.HASH,
                        Duration.ofMinutes(10),
                        Consistency.EVENTUAL,
                        Optional.empty(),
                        Optional.of(quorum)));
        TablePolicy policy = client.table("clicks").policy();
        Replies read = policy.quorum().orElseThrow().read();
        Conflict conflict = policy.quorum().orElseThrow().conflict();
        must("policy", read.equals(Replies.ONE) && conflict == Conflict.LWW);
        must("weaker", TablePolicy.DEFAULT.with(Consistency.CAUSAL).replicas() == 3);
    }

    private void readAndWrite(Table table) {
        table.put(KEY, Bytes.utf8("10"));
        Wish wish =
                Wish.at(Consistency.LINEARIZABLE)
                        .orElse(Consistency.EVENTUAL)
                        .within(Duration.ofSeconds(20));
        must("get", table.get(KEY, wish).isPresent());
        must("usual", table.get(KEY, Wish.USUAL).isPresent());
        must("async", table.getAsync(KEY, wish).toCompletableFuture().join().isPresent());
        must("level", table.usualLevel().equals(Consistency.LINEARIZABLE));
        must("replies", table.replies().equals(Replies.AS_TABLE));
        Table patient = table.within(Duration.ofSeconds(30)).traced(TraceContext.NONE);
        CapstanClient.Page page = patient.page(Bytes.EMPTY, Bytes.EMPTY, 10, Bytes.EMPTY, wish);
        must("page", page.rows().size() == 1 && page.more().isEmpty());
        patient.scan(Bytes.EMPTY, Bytes.EMPTY, wish, row -> must("row", row.key().equals(KEY)));
        String token = client.session();
        client.join(token);
        must("token", !client.joinAsync(token).toCompletableFuture().join().isEmpty());
    }

    private static void conditions(Table table) {
        Outcome.Done done =
                table.command(
                                Asks.operation(
                                        List.of(new Condition.ValueIs(KEY, Bytes.utf8("10"))),
                                        List.of(new Mutation.Put(KEY, Bytes.utf8("11")))))
                        .toCompletableFuture()
                        .join();
        must("condition", done.result() instanceof Result.Written);
        Reached reached = done.reached();
        Evidence evidence = done.evidence();
        must("position", reached.position() instanceof Position.Index index && index.value() > 0);
        must("evidence", !evidence.answered().isEmpty());
        try {
            table.put(Bytes.EMPTY, KEY);
            must("refused", false);
        } catch (CapstanException refused) {
            must("code", refused.code().equals(Optional.of(ErrorCode.MALFORMED)));
        }
    }

    private static void receipts(Receipted table) {
        Answer<Optional<Row>> answer = table.get(KEY, Wish.USUAL);
        must("value", answer.value().isPresent() && !answer.receipt().isFallback());
        if (!(answer instanceof Answer<Optional<Row>>(Optional<Row> row, Receipt receipt)))
            throw new AssertionError("pattern");
        must("pattern", row.isPresent() && receipt.attempts() > 0);
        CompletionStage<Answer<Boolean>> swapped =
                table.compareAndSetAsync(KEY, Optional.of(Bytes.utf8("11")), Bytes.utf8("12"));
        must("swap", swapped.toCompletableFuture().join().value());
        Answer<Outcome.Done> put = table.put(KEY, Bytes.utf8("13"));
        must("put", put.value().result() instanceof Result.Written);
    }

    private static void siblings(Table baskets) {
        baskets.put(KEY, Bytes.utf8("milk"));
        baskets.put(KEY, Bytes.utf8("bread"));
        Siblings both = baskets.siblings(KEY, Wish.at(Consistency.CAUSAL));
        must("both", both.values().size() == 2);
        baskets.put(KEY, Bytes.utf8("milk, bread"), both.context());
        must("merged", baskets.siblings(KEY).values().size() == 1);
    }

    private void requests(Table table) {
        Ask ask = Asks.get(KEY);
        CompletionStage<Finished> stage = client.submit(table.id(), Consistency.EVENTUAL, ask);
        Finished finished = stage.toCompletableFuture().join();
        must("done", finished.outcome() instanceof Outcome.Done && finished.tookNanos() > 0);
        Finished other =
                client.submit(table.id(), Consistency.LINEARIZABLE, Asks.put(KEY, KEY))
                        .toCompletableFuture()
                        .join();
        must("written", other.attempts() > 0);
    }

    private void catalog() {
        ClusterMap map = client.map(Wish.at(Consistency.LINEARIZABLE));
        must("tables", map.tables().size() >= 3 && !map.isFallback());
        ShardDescriptor shard =
                map.shards().stream()
                        .filter(each -> each.table().equals(client.table("strong").id()))
                        .findFirst()
                        .orElseThrow();
        String result =
                switch (Comparison.of(client, shard, Object::toString)) {
                    case Audit.Verdict.Equal(long rows, long _) -> "equal " + (rows >= 0);
                    case Audit.Verdict.Different different -> "different " + different.after();
                    case Audit.Verdict.Unknown(Map<String, String> silent) -> "unknown " + silent;
                };
        must(result, result.equals("equal true"));
    }

    private static void levels() {
        Parsed<LevelChoice> parsed = LevelChoice.parse("causal else eventual");
        String text =
                switch (parsed) {
                    case Parsed.Value<LevelChoice> value -> value.value().toString();
                    case Parsed.Mistake<LevelChoice> mistake -> mistake.message();
                };
        must(text, text.equals("causal else eventual"));
        must("floor", Consistency.CAUSAL.passes(Consistency.EVENTUAL));
        must("address", Address.parse("n1:7400").port() == 7400);
    }

    private static void must(String what, boolean holds) {
        if (!holds) throw new AssertionError(what);
    }
}

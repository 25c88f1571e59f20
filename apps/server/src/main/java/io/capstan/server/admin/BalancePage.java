package io.capstan.server.admin;

import io.capstan.core.catalog.Job;
import io.capstan.core.request.ErrorCode;
import io.capstan.node.control.balance.BalanceReport;
import io.capstan.placement.balance.Plan;
import io.capstan.placement.balance.Step;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// The page `/balance`: what this node's balancer sees and intends, as JSON. Clients that ask at
/// the same time share one answer, so that the node's loop plans once.
final class BalancePage {
    private static final long TIMEOUT_SECONDS = 2;
    private static final JsonFactory FACTORY = new JsonFactory();

    private final Supplier<CompletableFuture<Optional<BalanceReport>>> reports;
    private CompletableFuture<AdminResponse> pending =
            CompletableFuture.completedFuture(notReady());

    BalancePage(Supplier<CompletableFuture<Optional<BalanceReport>>> reports) {
        this.reports = reports;
    }

    CompletionStage<AdminResponse> respond() {
        if (pending.isDone())
            pending =
                    reports.get()
                            .thenApplyAsync(report ->
                                    report.map(BalancePage::page).orElseGet(BalancePage::notReady));
        return pending.copy()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(_ -> notReady());
    }

    private static AdminResponse notReady() {
        return AdminResponse.error(
                AdminResponse.UNAVAILABLE,
                ErrorCode.NOT_READY,
                "the balancer is still collecting the nodes' reports");
    }

    private static AdminResponse page(BalanceReport report) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeBooleanProperty("balancing", report.balancing());
            out.writeBooleanProperty("splitting", report.splitting());
            out.writeNumberProperty("max_moves", report.maxMoves());
            out.writeNumberProperty("max_bytes_per_second", report.maxBytesPerSecond());
            objects(out, "nodes", report.plan().shares(), BalancePage::node);
            objects(out, "running", report.running(), BalancePage::job);
            objects(out, "steps", report.plan().steps(), BalancePage::step);
            texts(out, "waits", report.waits());
            texts(out, "notes", report.plan().notes());
            out.writeEndObject();
        }
        return AdminResponse.json(text.toString());
    }

    private static void node(JsonGenerator out, Plan.NodeShare share) {
        out.writeStringProperty("node", share.node().name());
        out.writeStringProperty("state", share.node().state().name().toLowerCase(Locale.ROOT));
        out.writeBooleanProperty("disk_nearly_full", share.diskNearlyFull());
        amount(out, "replicas", share.replicas());
        amount(out, "bytes", share.bytes());
        amount(out, "load", share.load());
        amount(out, "leaders", share.leaders());
        amount(out, "leader_load", share.leaderLoad());
    }

    private static void amount(JsonGenerator out, String name, Plan.Amount amount) {
        out.writeNumberProperty(name, Math.round(amount.actual()));
        out.writeName(name + "_share")
                .writeNumber(String.format(Locale.ROOT, "%.1f", amount.share()));
    }

    private static void job(JsonGenerator out, Job job) {
        out.writeNumberProperty("job", job.id());
        out.writeStringProperty("state", job.state().name().toLowerCase(Locale.ROOT));
        out.writeStringProperty("description", job.description());
    }

    private static void step(JsonGenerator out, Step step) {
        out.writeStringProperty(
                "kind",
                switch (step) {
                    case Step.MoveReplica _ -> "move";
                    case Step.TransferLeader _ -> "leader";
                    case Step.Split _ -> "split";
                    case Step.Merge _ -> "merge";
                });
        out.writeNumberProperty("shard", step.shard().id().value());
        out.writeStringProperty("action", step.action());
        out.writeStringProperty("reason", step.reason());
    }

    private static <T> void objects(
            JsonGenerator out, String name, List<T> items, BiConsumer<JsonGenerator, T> fields) {
        out.writeArrayPropertyStart(name);
        for (T item : items) {
            out.writeStartObject();
            fields.accept(out, item);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void texts(JsonGenerator out, String name, List<String> texts) {
        out.writeArrayPropertyStart(name);
        texts.forEach(out::writeString);
        out.writeEndArray();
    }
}

package io.capstan.server.admin;

import io.capstan.core.catalog.Job;
import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import io.capstan.node.control.balance.BalanceReport;
import io.capstan.placement.balance.Plan;
import io.capstan.placement.balance.Step;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The page `/balance`: what this node's balancer sees and intends, as JSON. Clients that ask at
/// the same time share one answer, so that the node's loop plans once.
final class BalancePage {
    private static final long TIMEOUT_SECONDS = 2;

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
        JsonObject out = new JsonObject();
        out.put("balancing", report.balancing());
        out.put("splitting", report.splitting());
        out.put("max_moves", report.maxMoves());
        out.put("max_bytes_per_second", report.maxBytesPerSecond());
        out.putEach("nodes", report.plan().shares(), BalancePage::node);
        out.putEach("running", report.running(), BalancePage::job);
        out.putEach("steps", report.plan().steps(), BalancePage::step);
        out.put("waits", report.waits());
        out.put("notes", report.plan().notes());
        return AdminResponse.json(JsonOutput.STANDARD.print(out));
    }

    private static JsonObject node(Plan.NodeShare share) {
        JsonObject out = new JsonObject();
        out.put("node", share.node().name());
        out.put("state", share.node().state().name().toLowerCase(Locale.ROOT));
        out.put("disk_nearly_full", share.diskNearlyFull());
        amount(out, "replicas", share.replicas());
        amount(out, "bytes", share.bytes());
        amount(out, "load", share.load());
        amount(out, "leaders", share.leaders());
        amount(out, "leader_load", share.leaderLoad());
        return out;
    }

    private static void amount(JsonObject out, String name, Plan.Amount amount) {
        out.put(name, Math.round(amount.actual()));
        out.put(name + "_share", JsonObject.decimal(amount.share(), 1));
    }

    private static JsonObject job(Job job) {
        return new JsonObject()
                .put("job", job.id())
                .put("state", job.state().name().toLowerCase(Locale.ROOT))
                .put("description", job.description());
    }

    private static JsonObject step(Step step) {
        JsonObject out = new JsonObject();
        out.put(
                "kind",
                switch (step) {
                    case Step.MoveReplica _ -> "move";
                    case Step.TransferLeader _ -> "leader";
                    case Step.Split _ -> "split";
                    case Step.Merge _ -> "merge";
                });
        out.put("shard", step.shard().id().value());
        out.put("action", step.action());
        out.put("reason", step.reason());
        return out;
    }
}

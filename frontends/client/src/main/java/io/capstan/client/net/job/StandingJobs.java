package io.capstan.client.net.job;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.core.wire.Codec;
import java.util.ArrayList;
import java.util.List;

/// Creates and controls [StandingJob]s. A user has their own jobs, and an administrator all.
public record StandingJobs(CapstanClient client) {

    /// `job` lacks its secret. `jobId` is 0 and `node` is empty until a node has taken the lease.
    public record Status(StandingJob job, long jobId, boolean isPaused, String node) {
        public static final Codec<Status> CODEC =
                Codec.of(
                        (status, out) ->
                                out.bytes(StandingJob.CODEC.encode(status.job))
                                        .i64(status.jobId)
                                        .bool(status.isPaused)
                                        .text(status.node),
                        in ->
                                new Status(
                                        StandingJob.CODEC.decode(in.bytes()),
                                        in.i64(),
                                        in.bool(),
                                        in.text()));
    }

    public void create(String kind, String name, Bytes definition, Bytes secret) {
        send(JobCall.Action.CREATE, kind, name, definition, secret);
    }

    /// An empty secret keeps the present one.
    public void alter(String kind, String name, Bytes definition, Bytes secret) {
        send(JobCall.Action.ALTER, kind, name, definition, secret);
    }

    public void pause(String kind, String name) {
        send(JobCall.Action.PAUSE, kind, name, Bytes.EMPTY, Bytes.EMPTY);
    }

    public void resume(String kind, String name) {
        send(JobCall.Action.RESUME, kind, name, Bytes.EMPTY, Bytes.EMPTY);
    }

    /// The user, who must be an administrator, becomes its owner.
    public void takeOver(String kind, String name) {
        send(JobCall.Action.TAKE_OVER, kind, name, Bytes.EMPTY, Bytes.EMPTY);
    }

    public void drop(String kind, String name) {
        send(JobCall.Action.DROP, kind, name, Bytes.EMPTY, Bytes.EMPTY);
    }

    /// By name. Users who may monitor the cluster see the jobs of others too, without the state of
    /// their checkpoints.
    public List<Status> list(String kind) {
        List<Status> all = new ArrayList<>();
        if (!client.seemsActive(Feature.STANDING_JOBS)) return all;
        while (true) {
            String after = all.isEmpty() ? "" : all.getLast().job().name();
            List<Row> page = send(JobCall.Action.LIST, kind, after, Bytes.EMPTY, Bytes.EMPTY);
            if (page.isEmpty()) return all;
            page.forEach(row -> all.add(Status.CODEC.decode(row.value())));
        }
    }

    public Status get(String kind, String name) {
        return list(kind).stream()
                .filter(each -> each.job().name().equals(name))
                .findFirst()
                .orElseThrow(() -> unknown(kind, name));
    }

    public static CapstanException unknown(String kind, String name) {
        return CapstanException.refused(
                ErrorCode.MALFORMED,
                "you have no " + kind + " '" + name + "'; see capstan job list");
    }

    /// Asks the [StandingWork] of the node to which the client is connected.
    public Bytes call(String kind, Bytes question) {
        return send(JobCall.Action.ASK, kind, "", question, Bytes.EMPTY).getFirst().value();
    }

    private List<Row> send(
            JobCall.Action action, String kind, String name, Bytes definition, Bytes secret) {
        client.requireActive(Feature.STANDING_JOBS, "a " + kind + " job");
        var call =
                new JobCall(action, kind, name, client.runtime().randomLong(), definition, secret);
        return new ClusterJobs(client).askAboutStandingJobs(JobCall.CODEC.encode(call));
    }
}

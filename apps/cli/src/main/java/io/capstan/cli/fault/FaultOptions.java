package io.capstan.cli.fault;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.AdminClient;
import io.capstan.client.net.Address;
import io.capstan.console.fault.FaultRequest;
import io.capstan.console.fault.LabNode;
import io.capstan.console.http.Json;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.console.lab.FaultRequests;
import io.capstan.core.consistency.ParseResult;
import io.capstan.json.JsonFields;
import io.capstan.json.MalformedJson;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of all fault commands, and the way of a request to a node's console.
final class FaultOptions {
    /// Longer than a node waits for a change to take effect.
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

    private static final long RETRY_NANOS = 100_000_000;

    @Mixin private ServerOptions server = new ServerOptions();

    @Option(names = "--json", description = "Print JSON, one object per node and line.")
    private boolean json;

    long millis(String option, String text) {
        return switch (ServerOptions.time(text)) {
            case ParseResult.Value<Duration>(Duration time) -> time.toMillis();
            case ParseResult.Invalid<Duration>(String why) ->
                    throw server.usage(option + ": " + why);
        };
    }

    /// Sends the request, and prints the chosen nodes of its answer.
    int send(
            Terminal terminal,
            FaultRequest request,
            UnaryOperator<List<LabNode>> choice,
            Function<List<LabNode>, List<String>> text) {
        try {
            List<LabNode> nodes = choice.apply(nodesIn(post(Json.print(request))));
            (json ? nodes.stream().map(Json::print).toList() : text.apply(nodes))
                    .forEach(terminal.out()::println);
            return ExitCode.OK;
        } catch (RequestRefusedException refusal) {
            terminal.err().println("capstan fault: " + refusal.getMessage());
            return ExitCode.FAILED;
        }
    }

    private static List<LabNode> nodesIn(AdminClient.AdminResponse response) {
        if (response.isOk()) return Json.parse(response.body(), FaultRequests.Answer.class).nodes();
        try {
            throw RequestRefusedException.invalid(
                    JsonFields.text(JsonFields.fields(response.body()), "message"));
        } catch (MalformedJson noJson) {
            throw RequestRefusedException.invalid(response.errorText());
        }
    }

    /// A node that restarts closes its admin port for a moment, and then has no console for
    /// another.
    private AdminClient.AdminResponse post(String body) {
        AdminClient client = new AdminClient(ANSWER_TIMEOUT, server.credentials());
        Address admin = adminAddress();
        long endNanos = System.nanoTime() + server.requestTimeout().toNanos();
        while (true) {
            Optional<AdminClient.AdminResponse> response =
                    client.postToConsole(admin, "fault", body);
            if (response.filter(given -> given.status() != HttpURLConnection.HTTP_NOT_FOUND)
                            .isPresent()
                    || System.nanoTime() - endNanos > 0)
                return response.orElseThrow(() ->
                        RequestRefusedException.silent(
                                "the admin port "
                                        + admin
                                        + " does not answer; a secure cluster needs --certs"));
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /// A stopped or paused node cannot tell its admin address; then the default one is assumed.
    private Address adminAddress() {
        AdminClient lookup = new AdminClient(server.credentials());
        for (Address node : server.addresses()) {
            Address admin =
                    listens(node) ? lookup.findAddress(node) : AdminClient.defaultAddress(node);
            if (listens(admin)) return admin;
        }
        throw RequestRefusedException.silent(
                "no node is listening at "
                        + server.addresses()
                        + "; start a cluster with ./capstan demo, or name a node with --server");
    }

    private static boolean listens(Address address) {
        return !ServerOptions.noneListening(List.of(address));
    }
}

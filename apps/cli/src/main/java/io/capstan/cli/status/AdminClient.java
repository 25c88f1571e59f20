package io.capstan.cli.status;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.console.access.RequestGuard;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonFields;
import io.capstan.json.MalformedJson;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.FaultTolerance;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends HTTP requests to the admin ports of nodes. The catalog has each node's admin address.
/// Without the catalog, this class assumes the default distance below the native port.
public final class AdminClient {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);
    private static final int OK = 200;

    /// All nodes would say the same, so these end a command that needs a page.
    private static final List<Integer> LOGIN_REFUSALS = List.of(401, 403);

    /// The latest catalog, or else what any node knows: commands look for nodes when some are down.
    private static final ReadOptions ANY =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);

    private final HttpClient http;
    private final Optional<Credentials> credentials;

    private final Duration timeout;

    public AdminClient() {
        this(Optional.empty());
    }

    /// `credentials`: empty for an insecure cluster.
    public AdminClient(Optional<Credentials> credentials) {
        this(DEFAULT_TIMEOUT, credentials);
    }

    /// `timeout`: for each request.
    public AdminClient(Duration timeout, Optional<Credentials> credentials) {
        this.credentials = credentials;
        this.timeout = Duration.ofMillis(Math.max(1, timeout.toMillis()));
        http =
                credentials
                        .map(user -> user.tls().httpClient())
                        .orElseGet(HttpClient::newBuilder)
                        .connectTimeout(this.timeout)
                        .build();
    }

    /// A node's response: a page, or an error with the node's own message.
    public record AdminResponse(int status, String body) {
        public boolean isOk() {
            return status == OK;
        }

        /// The error's code, message and action; the HTTP status if the body is not JSON.
        public String errorText() {
            try {
                Map<String, Object> fields = JsonFields.fields(body);
                return String.join(
                        " ",
                        JsonFields.text(fields, "code"),
                        JsonFields.text(fields, "message") + ".",
                        JsonFields.text(fields, "action"));
            } catch (MalformedJson noJson) {
                return "HTTP " + status;
            }
        }
    }

    /// The default admin address of a node, derived from its native address. If that port is too
    /// low, returns the native address itself, where no page is found.
    public static Address defaultAddress(Address node) {
        int port = LocalPorts.adminOf(node.port());
        return port > 0 ? new Address(node.host(), port) : node;
    }

    /// The admin address that a node has published, or else the default one.
    static Address addressOf(String stated, Address node) {
        return stated.isEmpty() ? defaultAddress(node) : Address.parse(stated);
    }

    /// The admin address of this catalog entry.
    public static Address addressOf(NodeEntry node) {
        return addressOf(node.adminAddress(), Address.parse(node.address()));
    }

    /// The nodes in the catalog of this cluster, as any replica has it; empty if no contact
    /// answers.
    public List<NodeEntry> nodes(List<Address> contacts) {
        try (CapstanClient client = client(contacts)) {
            return client.catalog(ReadOptions.at(Consistency.EVENTUAL)).nodes();
        } catch (CapstanException nobody) {
            if (nobody.code()
                    .filter(List.of(ErrorCode.TLS_FAILED, ErrorCode.LOGIN_FAILED)::contains)
                    .isPresent())
                throw new CredentialsException(String.valueOf(nobody.getMessage()), nobody);
            return List.of();
        }
    }

    /// How many nodes may fail; empty if no contact answers with the catalog.
    public Optional<FaultTolerance> faultTolerance(List<Address> contacts, ClusterReport report) {
        try (CapstanClient client = client(contacts)) {
            ClusterCatalog catalog = client.catalog(ANY);
            return FaultTolerance.of(report, catalog.tables(), catalog.shards());
        } catch (CapstanException nobody) {
            return Optional.empty();
        }
    }

    /// The admin address of the node with this native address, from the catalog or else the default
    /// one.
    public Address findAddress(Address node) {
        return nodes(List.of(node)).stream()
                .filter(entry -> entry.address().equals(node.toString()))
                .map(entry -> addressOf(entry.adminAddress(), node))
                .findFirst()
                .orElseGet(() -> defaultAddress(node));
    }

    /// Empty if the node does not answer.
    public Optional<AdminResponse> get(Address admin, String page) {
        return send(request(admin, page).build());
    }

    public Optional<AdminResponse> post(Address admin, String page) {
        return send(request(admin, page).POST(HttpRequest.BodyPublishers.noBody()).build());
    }

    /// Posts JSON to a route of the console.
    public Optional<AdminResponse> postToConsole(Address admin, String route, String json) {
        return send(
                request(admin, "/console/api/" + route)
                        .header(RequestGuard.HEADER, "1")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build());
    }

    private CapstanClient client(List<Address> contacts) {
        ClientBuilder builder = CapstanClient.builder().contacts(contacts).deadline(timeout);
        credentials.ifPresent(builder::credentials);
        return builder.build();
    }

    public HttpClient http() {
        return http;
    }

    public URI uri(Address admin, String page) {
        return URI.create((credentials.isPresent() ? "https://" : "http://") + admin + page);
    }

    private HttpRequest.Builder request(Address admin, String page) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(admin, page)).timeout(timeout);
        credentials
                .flatMap(Credentials::httpAuthorization)
                .ifPresent(value -> request.header("Authorization", value));
        return request;
    }

    private Optional<AdminResponse> send(HttpRequest request) {
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            var response = new AdminResponse(answer.statusCode(), answer.body());
            if (LOGIN_REFUSALS.contains(response.status()) && request.method().equals("GET"))
                throw new CredentialsException(response.errorText());
            return Optional.of(response);
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}

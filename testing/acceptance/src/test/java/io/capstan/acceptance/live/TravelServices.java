package io.capstan.acceptance.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.json.JsonFields;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The three services of the manual's travel saga, which fail, hang and answer twice.
final class TravelServices {
    static final List<String> NAMES = List.of("flight", "hotel", "payment");
    private static final Path EXAMPLES = RepositoryRoot.path().resolve("docs/examples");

    private final int firstPort =
            Stream.generate(() -> LocalPorts.free(1).getFirst())
                    .filter(port -> isFree(port + 1) && isFree(port + 2))
                    .findFirst()
                    .orElseThrow();
    private final RunningCommand program;

    TravelServices(ProcessCluster cluster) {
        OtherPrograms.require(
                "python3",
                Unchecked.get(() ->
                        new ProcessBuilder("sh", "-c", "command -v python3").start().waitFor())
                        == 0);
        program =
                RunningCommand.inProcess(
                        cluster,
                        "the services",
                        new ProcessBuilder(
                                EXAMPLES.resolve("travel-services.py").toString(),
                                "--port",
                                Integer.toString(firstPort),
                                "--faults"));
        program.await("^ready");
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    String address(String service) {
        return "127.0.0.1:" + (firstPort + NAMES.indexOf(service));
    }

    /// The manual's file, with the addresses of these services.
    String saga() {
        String text = Unchecked.get(() -> Files.readString(EXAMPLES.resolve("travel.yaml")));
        for (String name : NAMES)
            text = text.replace("127.0.0.1:" + (7601 + NAMES.indexOf(name)), address(name));
        return text;
    }

    void awaitLine(String pattern) {
        program.await(pattern);
    }

    /// A field of each booking that the service has for the trip.
    List<String> bookings(String service, String trip, String field) {
        try (InputStream books =
                URI.create("http://" + address(service) + "/books").toURL().openStream()) {
            return JsonFields.objects(
                            JsonFields.fields(
                                    "{\"all\":" + new String(books.readAllBytes(), UTF_8) + "}"),
                            "all")
                    .stream()
                    .filter(booking ->
                            booking.get("order") instanceof Map<?, ?> order
                                    && trip.equals(order.get("trip")))
                    .map(booking -> JsonFields.text(booking, field))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

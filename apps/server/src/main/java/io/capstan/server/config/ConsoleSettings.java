package io.capstan.server.config;

import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;

/// What a node's web console may do.
///
/// `hosts`: the names under which it may be opened, besides `localhost` and IP addresses.
public record ConsoleSettings(RowAccess rows, boolean faultsAllowed, List<String> hosts) {
    /// Whether the console reads and changes rows.
    public enum RowAccess {
        /// Only for the node's own machine, or for users who have logged in.
        LOCAL,
        ON,
        OFF
    }

    public static final ConsoleSettings DEMO =
            new ConsoleSettings(RowAccess.LOCAL, true, List.of());

    private static final Setting<RowAccess> ROWS =
            Setting.of(
                    "console.rows",
                    new EnumType<>(RowAccess.class),
                    RowAccess.LOCAL,
                    "Whether the web console reads and changes rows and runs SQL. local: only if"
                            + " admin.listen is a loopback address or the node is secure.");

    private static final Setting<String> URL =
            Setting.of(
                    "console.url",
                    "",
                    new HttpUrlType(),
                    new DefaultValue.None<>(),
                    "The URL of the web console, if its host is not localhost, an IP address or the"
                            + " name that the node publishes.");

    private static final Setting<Boolean> FAULTS_ALLOWED =
            Setting.of(
                    "faults_allowed",
                    "--faults-allowed",
                    new SwitchType(),
                    new DefaultValue.Fixed<>(false),
                    "Allow the console's fault lab to stop this node and to cut its links. For test"
                            + " clusters only.");

    static final List<Setting<?>> ALL = List.of(ROWS, URL, FAULTS_ALLOWED);

    public static ConsoleSettings of(Configuration given) {
        List<String> hosts = new ArrayList<>();
        hosts.add(EndpointType.host(given.of(NodeSchema.ADMIN)));
        hosts.add(EndpointType.host(given.of(NodeSchema.ADVERTISE)));
        given.find(URL).map(url -> URI.create(url).getHost()).ifPresent(hosts::add);
        return new ConsoleSettings(given.of(ROWS), given.of(FAULTS_ALLOWED), List.copyOf(hosts));
    }
}

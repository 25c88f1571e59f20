package io.capstan.server.config;

import io.capstan.core.locality.Locality;
import io.capstan.core.secret.SecretKeys;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.port.network.Keepalive;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Settings of the node's name, addresses and data folder.
final class NodeSchema {
    static final Setting<String> NAME =
            Setting.of(
                    "name",
                    "--name",
                    new NodeNameType(),
                    new DefaultValue.None<>(),
                    "The node's name, unique in its cluster.");

    static final Setting<Path> DATA =
            Setting.of(
                    "data",
                    "--data",
                    new FolderType(),
                    new DefaultValue.Derived<>("./capstan-data/NAME", NodeSchema::dataOfName),
                    "The node's data folder.");

    static final Setting<String> LISTEN =
            Setting.of(
                    "listen",
                    "--listen",
                    new EndpointType(),
                    new DefaultValue.Fixed<>("127.0.0.1:" + LocalPorts.NATIVE),
                    "The address on which the node listens for peers and clients.");

    static final Setting<String> ADMIN =
            Setting.of(
                    "admin.listen",
                    "--admin",
                    new EndpointType(),
                    new DefaultValue.Derived<>(
                            "the host of listen, with a port "
                                    + (LocalPorts.NATIVE - LocalPorts.ADMIN)
                                    + " below: "
                                    + LocalPorts.ADMIN
                                    + " for "
                                    + LocalPorts.NATIVE,
                            NodeSchema::adminOfListen),
                    "The address of the HTTP admin port. The node publishes it in the catalog,"
                            + " where commands such as status and trace find it.");

    static final Setting<String> ADVERTISE =
            Setting.of(
                    "advertise",
                    "--advertise",
                    new EndpointType(),
                    new DefaultValue.Derived<>("same as listen", given -> given.find(LISTEN)),
                    "The address at which other nodes and clients reach this node.");

    static final Setting<List<String>> JOIN =
            Setting.of(
                    "join",
                    "--join",
                    new EndpointListType(),
                    new DefaultValue.None<>(),
                    "The addresses of the cluster's founding nodes, including this node's own if it"
                            + " is one. Required at the first start, and after all nodes got new"
                            + " addresses.");

    static final Setting<Locality> LOCALITY =
            Setting.of(
                    "locality",
                    "--locality",
                    new LocalityType(),
                    new DefaultValue.None<>(),
                    "The node's region, its zone, or both. Replicas spread over them.");

    static final Setting<Path> CERTS =
            Setting.of(
                    "certs",
                    "--certs",
                    new FolderType(),
                    new DefaultValue.None<>(),
                    "The folder with ca.crt, node.crt and node.key. With it, all ports require TLS"
                            + " and a login.");

    static final Setting<Path> KEY_FILE =
            Setting.of(
                    SecretKeys.SETTING,
                    "--key-file",
                    new FileType(),
                    new DefaultValue.None<>(),
                    "The file with the keys that encrypt stored secrets; the same on all nodes, and outside the data folder.");

    static final Setting<Boolean> INSECURE =
            Setting.of(
                    "insecure",
                    "--insecure",
                    new SwitchType(),
                    new DefaultValue.Fixed<>(false),
                    "Allow connections from other machines. Anybody who reaches the port can read"
                            + " and write.");

    static final Setting<Long> LOOPS =
            Setting.of(
                    "loops",
                    "--loops",
                    RangeType.count("loops", 1, EventLoops.MAX),
                    new DefaultValue.Derived<>(
                            "the cores; from four on one fewer, up to 8", _ -> loopsOfMachine()),
                    "The number of event loops, one thread each.");

    static final Setting<Duration> KEEPALIVE_TIMEOUT =
            Setting.of(
                    "keepalive_timeout",
                    RangeType.time(Duration.ofSeconds(4), Duration.ofHours(4)),
                    Keepalive.DEFAULT_TIMEOUT,
                    "Every port closes a connection whose other host has answered no packet for this long. A client that is only idle or slow stays.");

    static final Setting<AllowedHosts> SAGA_HOSTS =
            Setting.of(
                    AllowedHosts.SETTING,
                    "--saga-hosts",
                    new AllowedHostsType(),
                    new DefaultValue.None<>(),
                    "The hosts that the HTTP steps of sagas may call; without it, none. A host may"
                            + " begin with *. and a port may be *.");

    static final Setting<AllowedHosts> QUOTED_KEY_HOSTS =
            Setting.of(
                    "saga.quoted_key_hosts",
                    "--saga-quoted-key-hosts",
                    new AllowedHostsType(),
                    new DefaultValue.None<>(),
                    "Those of them that get Idempotency-Key in quotes, as the IETF's draft asks.");

    static final Setting<AllowedHosts> JOB_HOSTS =
            Setting.of(
                    AllowedDestinations.HOSTS,
                    "--job-hosts",
                    new AllowedHostsType(),
                    new DefaultValue.None<>(),
                    "The hosts that sinks and scheduled backups may call; without it, none. A Kafka broker needs its port.");

    static final Setting<List<Path>> JOB_FOLDERS =
            Setting.of(
                    AllowedDestinations.FOLDERS,
                    "--job-folders",
                    new FolderListType(),
                    new DefaultValue.None<>(),
                    "The folders in and below which scheduled backups may write; without it, none.");

    static final List<Setting<?>> ALL =
            List.of(
                    NAME,
                    DATA,
                    LISTEN,
                    ADMIN,
                    ADVERTISE,
                    JOIN,
                    LOCALITY,
                    CERTS,
                    KEY_FILE,
                    INSECURE,
                    LOOPS,
                    KEEPALIVE_TIMEOUT,
                    SAGA_HOSTS,
                    QUOTED_KEY_HOSTS,
                    JOB_HOSTS,
                    JOB_FOLDERS);

    private NodeSchema() {}

    private static Optional<Long> loopsOfMachine() {
        return Optional.of(
                (long) EventLoops.defaultFor(Runtime.getRuntime().availableProcessors()));
    }

    private static Optional<Path> dataOfName(Configuration given) {
        return given.find(NAME).map(name -> Path.of("capstan-data", name));
    }

    /// Empty if the port of `listen` is too low.
    private static Optional<String> adminOfListen(Configuration given) {
        String listen = given.of(LISTEN);
        int port = LocalPorts.adminOf(EndpointType.port(listen));
        return port > 0 ? Optional.of(EndpointType.host(listen) + ":" + port) : Optional.empty();
    }
}

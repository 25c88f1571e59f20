package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.FrontendCard;
import io.capstan.verify.judge.IncrementCheck;
import io.capstan.verify.judge.TableLayout;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.live.wire.WireSession;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiFunction;

/// The table of a run that goes through the protocol of another database. Its card is derived from
/// the policy that the front end has really given it.
public final class WireTable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private record Created(LiveCluster cluster, TableEntry entry, FrontendCard card) {}

    private final Frontend frontend;
    private final SortedMap<String, String> options;
    private final List<Locality> localities;
    private final BiFunction<TableEntry, Placement, FrontendCard> cardOf;
    private Optional<Created> created = Optional.empty();

    /// `localities`: one for each node, or none.
    public WireTable(
            Frontend frontend,
            SortedMap<String, String> options,
            List<Locality> localities,
            BiFunction<TableEntry, Placement, FrontendCard> cardOf) {
        this.frontend = frontend;
        this.options = options;
        this.localities = localities;
        this.cardOf = cardOf;
    }

    Frontend frontend() {
        return frontend;
    }

    List<Locality> localities() {
        return localities;
    }

    /// Known once the run has begun.
    public FrontendCard card() {
        return created.orElseThrow().card();
    }

    String storedName() {
        return created.orElseThrow().entry().name();
    }

    void create(LiveCluster cluster) throws InterruptedException {
        try (CapstanClient client = client(cluster)) {
            awaitLocalities(client);
            try (WireSession session =
                    WireSession.open(
                            frontend, cluster.frontendAddress(1), AccessMode.DEFAULT, PATIENCE)) {
                session.createTable(options);
                TableEntry entry = newestTable(client);
                FrontendCard card =
                        cardOf.apply(
                                entry,
                                ClusterPlacements.placement(
                                        client.catalog(ReadOptions.DEFAULT), entry.id()));
                // Clients take a failure of this for a fault, so it must work without one.
                session.continueFrom(session);
                if (!card.promisesOf(Availability.Kind.INCREMENT).isEmpty())
                    ((SqlSession) session)
                            .createCounter(
                                    IncrementCheck.KEY,
                                    !card.table().policy().has(Trait.TRANSACTIONS));
                created = Optional.of(new Created(cluster, newestTable(client), card));
            }
        } catch (CapstanException | WireFailure e) {
            throw new LiveRunException(
                    "cannot create the table through " + frontend.word() + ": " + e.getMessage(),
                    e);
        }
    }

    private TableEntry newestTable(CapstanClient client) {
        return client.tables().stream()
                .filter(this::canHoldRows)
                .max(Comparator.comparingLong(table -> table.id().value()))
                .orElseThrow();
    }

    private boolean canHoldRows(TableEntry table) {
        return frontend.isDataName(table.name());
    }

    private void awaitLocalities(CapstanClient client) throws InterruptedException {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (ClusterPlacements.localities(client.catalog(ReadOptions.DEFAULT)).byNode().size()
                        < localities.size()
                && System.nanoTime() - endNanos < 0) Thread.sleep(POLL_INTERVAL);
    }

    void insert(Map<String, String> rows) {
        try (WireSession session = open(1, AccessMode.DEFAULT, PATIENCE)) {
            rows.forEach(session::put);
        }
    }

    WireSession open(int node, String mode, Duration timeout) {
        return WireSession.open(
                frontend, created.orElseThrow().cluster().frontendAddress(node), mode, timeout);
    }

    /// Where the replicas are now.
    TableLayout layout() {
        try (CapstanClient client = client(created.orElseThrow().cluster())) {
            ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
            List<NodeId> nodes =
                    catalog.nodes().stream()
                            .sorted(Comparator.comparing(NodeEntry::name))
                            .map(NodeEntry::id)
                            .toList();
            return new TableLayout(
                    catalog.table(storedName()),
                    catalog.tables(),
                    catalog.shards(),
                    nodes,
                    ClusterPlacements.localities(catalog));
        } catch (CapstanException e) {
            throw new LiveRunException("cannot find the table's replicas: " + e.getMessage(), e);
        }
    }

    private static CapstanClient client(LiveCluster cluster) {
        return new CapstanClient(cluster.addresses(), ClientOptions.DEFAULT, PATIENCE);
    }
}

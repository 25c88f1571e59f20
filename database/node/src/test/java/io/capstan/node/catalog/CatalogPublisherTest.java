package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.node.identity.InitialCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatalogPublisherTest {
    private static final NodeEntry N1 = new NodeEntry(new NodeId(1), "n1", "a");
    private static final NodeEntry N2 = new NodeEntry(new NodeId(2), "n2", "b");
    private static final InitialCluster FOUNDING =
            new InitialCluster(new ClusterId(1), List.of(N1, N2));

    private final Catalog catalog = new Catalog();
    private final CatalogPublisher registrar =
            new CatalogPublisher(
                    catalog, new SystemTableRequests(N2.id(), new ClientId(7)), FOUNDING, N2);

    CatalogPublisherTest() {
        catalog.replaceAll(BootstrapRows.of(FOUNDING), 5);
    }

    @Test
    void aNodeWithoutARowPublishesItsRow() {
        assertThat(registrar.hasWork()).isFalse();
        catalog.update(CatalogKeys.node(N2.id()), Optional.empty(), 6);
        assertThat(registrar.hasWork()).isTrue();
    }

    @Test
    void aRemovedNodeDoesNotPublishItsRow() {
        catalog.update(CatalogKeys.node(N2.id()), Optional.empty(), 6);
        catalog.update(
                CatalogKeys.removedNode(N2.id()),
                Optional.of(NodeEntryCodec.INSTANCE.encode(N2)),
                6);
        assertThat(registrar.hasWork()).isFalse();
    }

    @Test
    void aChangedAdminAddressIsPublished() {
        NodeEntry stated = new NodeEntry(N2.id(), N2.name(), N2.address(), "b:7080");
        CatalogPublisher of =
                new CatalogPublisher(
                        catalog,
                        new SystemTableRequests(N2.id(), new ClientId(7)),
                        FOUNDING,
                        stated);
        assertThat(of.hasWork()).as("the founding does not say it").isTrue();
        catalog.update(
                CatalogKeys.node(N2.id()), Optional.of(NodeEntryCodec.INSTANCE.encode(stated)), 6);
        assertThat(of.hasWork()).isFalse();
        NodeEntry moved = new NodeEntry(N2.id(), N2.name(), N2.address(), "b:9090");
        CatalogPublisher later =
                new CatalogPublisher(
                        catalog,
                        new SystemTableRequests(N2.id(), new ClientId(7)),
                        FOUNDING,
                        moved);
        assertThat(later.hasWork()).isTrue();
    }
}

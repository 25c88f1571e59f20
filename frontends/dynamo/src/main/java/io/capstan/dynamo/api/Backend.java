package io.capstan.dynamo.api;

import io.capstan.dynamo.store.Catalog;
import io.capstan.dynamo.store.IndexDelivery;
import io.capstan.dynamo.store.TableChanges;
import io.capstan.serving.GatewayNode;

/// What all requests to one node share.
public record Backend(
        GatewayNode node, Catalog catalog, TableChanges changes, IndexDelivery delivery) {
    public static Backend of(GatewayNode node) {
        Catalog catalog = new Catalog(node);
        IndexDelivery delivery = new IndexDelivery(node);
        return new Backend(node, catalog, new TableChanges(node, catalog, delivery), delivery);
    }
}

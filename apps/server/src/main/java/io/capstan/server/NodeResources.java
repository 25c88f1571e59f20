package io.capstan.server;

import java.util.ArrayDeque;
import java.util.List;

/// What a node has opened. It closes them in reverse order, each also if another fails to close.
final class NodeResources {
    private final ArrayDeque<AutoCloseable> resources = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /// [#closeAll] later closes the `kept` ones, in their order.
    void closeExcept(List<AutoCloseable> kept) {
        resources.removeAll(kept);
        closeAll();
        resources.addAll(kept);
    }

    void closeAll() {
        while (!resources.isEmpty()) {
            AutoCloseable next = resources.pop();
            try {
                next.close();
            } catch (Exception e) {
                System.getLogger("capstan.node")
                        .log(System.Logger.Level.WARNING, "cannot close {0}: {1}", next, e);
            }
        }
    }
}

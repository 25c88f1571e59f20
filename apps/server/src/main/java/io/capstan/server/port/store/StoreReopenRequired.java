package io.capstan.server.port.store;

/// The store works again only after it was closed and opened: start the node again, in the same
/// process or in another.
public final class StoreReopenRequired extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StoreReopenRequired(String what) {
        super(what);
    }
}

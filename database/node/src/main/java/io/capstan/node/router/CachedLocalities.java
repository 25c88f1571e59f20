package io.capstan.node.router;

import io.capstan.core.locality.Localities;
import io.capstan.node.catalog.Catalog;
import java.util.function.Supplier;

/// The localities in a catalog, for code that needs them with every request.
public final class CachedLocalities implements Supplier<Localities> {
    private final Catalog catalog;
    private Localities localities = Localities.NONE;
    private long changesSeen = -1;

    public CachedLocalities(Catalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public Localities get() {
        if (changesSeen == catalog.changes()) return localities;
        boolean changed =
                changesSeen < 0
                        || catalog.keysChangedSince(changesSeen)
                                .map(keys ->
                                        keys.stream()
                                                .anyMatch(key -> key.startsWith(Localities.PREFIX)))
                                .orElse(true);
        if (changed) localities = Localities.in(catalog.rows());
        changesSeen = catalog.changes();
        return localities;
    }
}

package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;

/// Asks whether the cluster's version has a feature. A node of an earlier release would not answer
/// a request of that feature at all.
record FeatureCheck(CapstanClient client, Feature feature) {
    /// Whether the cluster uses the feature.
    boolean isActive(ReadOptions options) {
        return reaches(CatalogKeys.CLUSTER_VERSION, options);
    }

    /// Whether all nodes understand its requests. They may still answer that they are not ready.
    boolean isUnderstood() {
        return reaches(CatalogKeys.WANTED_VERSION, ReadOptions.DEFAULT);
    }

    /// Throws unless [#isUnderstood]. `what` names the feature for people.
    void require(String what) {
        if (isUnderstood()) return;
        throw CapstanException.refused(
                ErrorCode.INCOMPATIBLE_VERSION,
                what
                        + " needs cluster version "
                        + feature.since()
                        + "; upgrade all nodes, then run: capstan upgrade finish");
    }

    private boolean reaches(Bytes versionKey, ReadOptions options) {
        return client.systemTable()
                .get(versionKey, options)
                .filter(row -> row.value().longAt(0) >= feature.since())
                .isPresent();
    }
}

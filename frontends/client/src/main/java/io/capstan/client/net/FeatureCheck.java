package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// Asks whether the cluster's version has a feature. A node of an earlier release would not answer
/// a request of that feature at all.
record FeatureCheck(CapstanClient client, Feature feature) {
    /// Whether the cluster uses the feature.
    boolean isActive(ReadOptions options) {
        return reaches(CatalogKeys.CLUSTER_VERSION, options);
    }

    /// Asks the nearest node in the background. Nothing happens without an answer.
    CompletionStage<Void> ifActive(Runnable then) {
        return client.systemTable()
                .getAsync(CatalogKeys.CLUSTER_VERSION, ReadOptions.at(Consistency.EVENTUAL))
                .thenAccept(row -> {
                    if (reaches(row)) then.run();
                });
    }

    /// Whether all nodes understand its requests. They may still answer that they are not ready.
    boolean isUnderstood() {
        return reaches(CatalogKeys.WANTED_VERSION, ReadOptions.DEFAULT);
    }

    /// Throws unless [#isUnderstood]. `what` names the feature for people.
    void require(String what) {
        if (!isUnderstood()) throw tooEarly(what);
    }

    /// Throws unless [#isActive].
    void requireActive(String what) {
        if (!isActive(ReadOptions.DEFAULT)) throw tooEarly(what);
    }

    /// Like [#require].
    CompletionStage<Void> requireAsync(String what) {
        return client.systemTable()
                .getAsync(CatalogKeys.WANTED_VERSION, ReadOptions.DEFAULT)
                .thenAccept(row -> {
                    if (!reaches(row)) throw tooEarly(what);
                });
    }

    private CapstanException tooEarly(String what) {
        return CapstanException.refused(
                ErrorCode.INCOMPATIBLE_VERSION,
                what
                        + " needs cluster version "
                        + feature.since()
                        + "; upgrade all nodes, then run: capstan upgrade finish");
    }

    private boolean reaches(Bytes versionKey, ReadOptions options) {
        return reaches(client.systemTable().get(versionKey, options));
    }

    private boolean reaches(Optional<Row> version) {
        return version.filter(row -> row.value().longAt(0) >= feature.since()).isPresent();
    }
}

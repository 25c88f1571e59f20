package io.capstan.console.keyspace;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.StatisticsReader;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.cluster.ClusterSampler;
import io.capstan.core.id.TableId;
import io.capstan.core.statistics.ClusterStatistics;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Answers the page of key spaces. All its viewers share one reading of the statistics for each
/// sample of the cluster; only keys are read for each viewer, under that viewer's grants.
public final class KeySpaces {
    private record Shared(long sampleMillis, KeySpacePage page) {}

    private final ClusterSampler sampler;
    private @Nullable Shared latest;

    public KeySpaces(ClusterSampler sampler) {
        this.sampler = sampler;
    }

    public KeySpacePage.Response withoutKeys(CapstanClient viewer, KeySpacePage.Request request) {
        return page(viewer).answer(request, Optional.empty());
    }

    /// Throws [CapstanException] if the viewer may not read the whole table.
    public KeySpacePage.Response withKeys(CapstanClient viewer, KeySpacePage.Request request) {
        TableId table = sampler.current().table(request.table()).id();
        ClusterStatistics keys = StatisticsReader.of(viewer).table(table, true);
        return page(viewer).answer(request, Optional.of(keys));
    }

    private synchronized KeySpacePage page(CapstanClient viewer) {
        ClusterSample sample = sampler.current();
        if (latest == null || latest.sampleMillis != sample.timeMillis())
            latest = new Shared(sample.timeMillis(), new KeySpacePage(sample, statistics(viewer)));
        return latest.page;
    }

    /// A node that the fault lab has stopped still shows the shards that it knows.
    private static ClusterStatistics statistics(CapstanClient viewer) {
        try {
            return StatisticsReader.of(viewer).cluster(false);
        } catch (CapstanException unavailable) {
            return ClusterStatistics.UNKNOWN;
        }
    }
}

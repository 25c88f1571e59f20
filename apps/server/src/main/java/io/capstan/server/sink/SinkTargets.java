package io.capstan.server.sink;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.Destinations;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkProgress;
import io.capstan.sqlstore.sink.SinkTarget;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Chooses a sink's target by its address. `cluster` tells its producers from those of other
/// clusters.
public record SinkTargets(Destinations allowed, String cluster) implements SinkTarget.Factory {
    @Override
    public SinkTarget of(StandingJob job, Bytes secret) {
        SinkConnection to = SinkConnection.CODEC.decode(secret);
        SinkDefinition sink = SinkDefinition.CODEC.decode(job.definition());
        if (!sink.target().equals(to.toString()))
            throw CapstanException.refused(
                    ErrorCode.MALFORMED,
                    "the sink's credentials are for another address; give them again with --to");
        Optional<SSLContext> tls =
                to.usesTls() ? Optional.of(SinkTls.contextOf(to)) : Optional.empty();
        if (sink.hasIndexes())
            return new SearchTarget(
                    new SinkHttpClient(to, tls, allowed),
                    sink,
                    job.name(),
                    cluster + "-" + Long.toHexString(job.id()));
        return to.isKafka()
                ? new KafkaTarget(
                        to,
                        tls,
                        allowed,
                        cluster,
                        job.name(),
                        sink,
                        SinkProgress.of(job),
                        GuardedProducers::create)
                : new WebhookTarget(new SinkHttpClient(to, tls, allowed), job);
    }
}

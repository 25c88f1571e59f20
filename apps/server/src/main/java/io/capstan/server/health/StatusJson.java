package io.capstan.server.health;

import io.capstan.kernel.actor.ActorStatus;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.keys.Accusation;
import io.capstan.node.overload.OverloadStatus;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/// A node's status as one line of JSON.
public final class StatusJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .characterEscapes(new NumericEscapes())
                    .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                    .build();

    private final JsonGenerator out;

    private StatusJson(JsonGenerator out) {
        this.out = out;
    }

    public static String of(NodeStatus status) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            new StatusJson(out).node(status);
            out.writeEndObject();
        }
        return text.toString();
    }

    private void node(NodeStatus status) {
        out.writeStringProperty("id", status.id().toString());
        out.writeStringProperty("name", status.name());
        out.writeStringProperty("cluster", status.cluster().toString());
        out.writeNumberProperty("incarnation", status.incarnation());
        out.writeNumberProperty("catalog_version", status.catalogVersion());
        out.writeNumberProperty("cluster_version", status.version().active());
        out.writeNumberProperty("wanted_version", status.version().wanted());
        out.writeNumberProperty("oldest_version", status.version().program().oldest());
        out.writeNumberProperty("newest_version", status.version().program().newest());
        out.writeStringProperty("stopped", status.stopped());
        out.writeStringProperty("disk", status.disk().name().toLowerCase(Locale.ROOT));
        objects("replicas", status.replicas(), this::replica);
        objects("lost", status.lost(), this::lost);
        objects("peers", status.peers(), this::peer);
        if (!status.accusations().isEmpty())
            objects("accusations", status.accusations(), this::accusation);
        overload(status.overload());
    }

    private void overload(OverloadStatus overload) {
        if (!overload.openBreakers().isEmpty())
            objects(
                    "open_breakers",
                    overload.openBreakers(),
                    peer -> out.writeStringProperty("node", peer.toString()));
        if (overload.queues().isEmpty() && overload.refusals().isEmpty()) return;
        out.writeStringProperty("bottleneck", overload.bottleneck().description());
        out.writeNumberProperty("paused_clients", overload.pausedClients());
        objects("queues", overload.queues(), this::queue);
        objects("refusals", overload.refusals(), this::refusals);
    }

    private void queue(OverloadStatus.Queue queue) {
        out.writeStringProperty("table", queue.table());
        out.writeStringProperty("kind", queue.lane().kind().label());
        out.writeNumberProperty("waiting", queue.lane().waiting());
        out.writeNumberProperty("wait_ms", queue.lane().longestWaitMillis());
        out.writeNumberProperty("window", queue.lane().limit());
        out.writeNumberProperty("service_ms", queue.lane().serviceMillis());
        out.writeBooleanProperty("shedding", queue.lane().isShedding());
    }

    private void refusals(OverloadStatus.Refusals some) {
        out.writeStringProperty("table", some.table());
        out.writeStringProperty("kind", some.kind().label());
        out.writeStringProperty("reason", some.reason().label());
        out.writeStringProperty("limit", some.limit());
        out.writeNumberProperty("per_second", some.perSecond());
    }

    private void accusation(Accusation accusation) {
        out.writeNumberProperty("shard", accusation.shard().value());
        out.writeStringProperty("node", accusation.liar().toString());
        out.writeStringProperty("lie", accusation.lie().description());
    }

    private void replica(NodeStatus.ReplicaStatus replica) {
        ActorStatus status = replica.status();
        out.writeNumberProperty("shard", replica.address().shard().value());
        out.writeNumberProperty("table", replica.descriptor().table().value());
        out.writeNumberProperty("replica", replica.address().replica().value());
        out.writeNumberProperty("epoch", replica.descriptor().epoch());
        out.writeNumberProperty("voters", replica.descriptor().configuration().voters().size());
        out.writeBooleanProperty("leaderless", replica.isLeaderless());
        out.writeStringProperty("role", status.label());
        out.writeNumberProperty("term", status.term());
        out.writeNumberProperty("commit", status.commit());
        out.writeNumberProperty("applied", status.applied());
        out.writeNumberProperty("last", status.last());
        out.writeStringProperty("leader", status.leader().toString());
        out.writeStringProperty("detail", status.detail());
        out.writeStringProperty("failure", replica.failure());
        objects("progress", status.peers(), this::progress);
    }

    private void progress(ActorStatus.PeerProgress peer) {
        out.writeStringProperty("node", peer.node().toString());
        out.writeNumberProperty("match", peer.match());
    }

    private void lost(NodeStatus.LostReplica lost) {
        out.writeNumberProperty("shard", lost.shard().value());
        out.writeStringProperty("why", lost.why());
    }

    private void peer(NodeStatus.PeerStatus peer) {
        out.writeStringProperty("id", peer.id().toString());
        out.writeStringProperty("name", peer.name());
        out.writeStringProperty("address", peer.address());
        out.writeStringProperty("admin", peer.admin());
        out.writeStringProperty("liveness", peer.liveness().name().toLowerCase(Locale.ROOT));
        out.writeStringProperty("refused", peer.refusedFrames());
        peer.suspicion().ifPresent(this::suspicion);
    }

    private void suspicion(NodeStatus.Suspicion suspicion) {
        out.writeNumberProperty("for_ms", suspicion.forMillis());
        out.writeStringProperty("why", suspicion.why());
        out.writeName("phi").writeNumber(String.format(Locale.ROOT, "%.1f", suspicion.phi()));
        out.writeArrayPropertyStart("accusers");
        suspicion.accusers().forEach(out::writeString);
        out.writeEndArray();
    }

    /// Writes an array with one object for each item.
    private <T> void objects(String name, List<T> items, Consumer<T> fields) {
        out.writeArrayPropertyStart(name);
        for (T item : items) {
            out.writeStartObject();
            fields.accept(item);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    /// Escapes every control character by its number, as this page always has.
    private static final class NumericEscapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] codes = standardAsciiEscapesForJSON();

        NumericEscapes() {
            for (char control = 0; control < ' '; control++) codes[control] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int character) {
            return null;
        }
    }
}

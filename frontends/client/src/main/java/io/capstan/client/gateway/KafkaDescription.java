package io.capstan.client.gateway;

import io.capstan.core.Internal;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import java.util.SortedMap;
import java.util.TreeMap;

/// The gateway for Kafka's protocol.
@Internal
public final class KafkaDescription implements GatewayDescription {
    /// The definitions of the topics.
    public static final String TOPICS = "kafka-own:topics";

    /// Consumer groups, their offsets, and transactional producers.
    public static final String COORDINATORS = "kafka-own:coordinators";

    @Override
    public String word() {
        return "kafka";
    }

    @Override
    public String displayName() {
        return "Kafka";
    }

    @Override
    public Feature feature() {
        return Feature.TOPICS;
    }

    @Override
    public Port port() {
        return new Port("Kafka", 9092, false);
    }

    @Override
    public int firstProgram() {
        return 96;
    }

    @Override
    public boolean keepsEpochs(String table) {
        return !table.equals(TOPICS);
    }

    @Override
    public boolean hasLongNames() {
        return true;
    }

    @Override
    public SortedMap<String, String> defaultOptions() {
        SortedMap<String, String> options = new TreeMap<>();
        // Expired records stay on disk for as long, and no call reads an old version.
        options.put("version_age", "10s");
        return options;
    }

    @Override
    public FrontendCard card(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, table.policy().consistency());
        return new FrontendCard(
                table, Availability.ofWrites(table, usual), table.rules().card(table), "");
    }
}

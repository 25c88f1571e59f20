package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.Requirement;
import io.capstan.core.policy.Requirement.Dependency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// The gateway for Kafka's protocol.
@Internal
public final class KafkaDescription implements GatewayDescription {
    /// The definitions of the topics.
    public static final String TOPICS = "kafka-own:topics";

    /// Consumer groups, their offsets, and transactional producers.
    public static final String COORDINATORS = "kafka-own:coordinators";

    /// So many partitions has that table.
    public static final int COORDINATOR_SLOTS = 64;

    /// Some consumers walk through a gap of offsets in steps.
    private record Offsets(String table) implements Counters {
        /// The positions in a partition's `Log.State`.
        private static final int INCARNATION = 1;

        private static final int END = 61;

        @Override
        public Counter in(Bytes state) {
            return new Counter(state.longAt(INCARNATION), state.longAt(END));
        }

        @Override
        public String noticeOfLeap(long firstNumber) {
            return "the offsets of "
                    + table
                    + " leap to "
                    + firstNumber
                    + ", because its last ones are unknown. A consumer that plans by ranges of"
                    + " offsets never gets there: run Spark without maxOffsetsPerTrigger until it"
                    + " has read a new record of each partition, or start it at that offset";
        }
    }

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
    public boolean closesInRestore() {
        return true;
    }

    @Override
    public List<Bytes> markKeys(String table) {
        int count = table.equals(COORDINATORS) ? COORDINATOR_SLOTS : table.equals(TOPICS) ? 1 : 0;
        return LongStream.range(0, count)
                .mapToObj(slot -> LoadingMark.keyIn(Bytes.ofLong(Long.reverse(slot))))
                .toList();
    }

    @Override
    public Optional<Counters> counters(String table) {
        return markKeys(table).isEmpty() ? Optional.of(new Offsets(table)) : Optional.empty();
    }

    @Override
    public Optional<String> warningOfDrop(List<String> tables) {
        List<String> topics = tables.stream().filter(table -> counters(table).isPresent()).toList();
        if (topics.isEmpty()) return Optional.empty();
        return Optional.of(
                "the backup lacks "
                        + String.join(", ", topics)
                        + ". A topic that is created again counts from offset 0, so restart its consumers after the restore, or they will skip records");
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
        // A fetch carries no session token, and a produce no condition.
        AccessMode declared =
                AccessMode.of(AccessMode.DEFAULT, table, table.policy().consistency());
        var usual =
                new AccessMode(
                        AccessMode.DEFAULT,
                        declared.isSessionLevel() ? Consistency.EVENTUAL : declared.level(),
                        false,
                        false);
        Requirement majority = Requirement.ofWrites(table);
        List<Availability> promises =
                new ArrayList<>(Availability.ofReads(table, usual, "fetches"));
        promises.add(new Availability(Kind.WRITE, usual, "produces", majority));
        promises.add(
                new Availability(
                        Kind.SEVERAL_ROWS,
                        usual,
                        "transactions",
                        majority.and(Dependency.COORDINATORS)));
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(usual.describe() + "; committed offsets: linearizable")
                        .withPartition(
                                "; groups and new idempotent producers need a majority of "
                                        + COORDINATORS
                                        + ", and changes of topics one of "
                                        + TOPICS)
                        .withTransaction(
                                "read_committed shows all of its records or none; its offsets commit with them")
                        .with(
                                "acks",
                                "0, 1 and all are stored alike: like acks=all with min.insync.replicas="
                                        + table.writeQuorum()
                                        + " and flush.messages=1, without unclean elections; acks=0 only omits the answer");
        return new FrontendCard(
                table,
                promises,
                wording,
                "an offset keeps its record; offsets leap after a restore or a recovery");
    }
}

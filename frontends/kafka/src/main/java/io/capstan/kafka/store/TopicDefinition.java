package io.capstan.kafka.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.kafka.log.LogRules;
import io.capstan.kafka.program.Slot;
import io.capstan.serving.store.Definition;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// What is stored about a topic.
///
/// @param replicas as its creator has asked; -1 leaves them to the cluster
/// @param revision rises with each change
/// @param installedRevision the latest one that all its partitions have
/// @param configs those that were given, by name
public record TopicDefinition(
        String name,
        long incarnation,
        Definition.State state,
        int partitions,
        int replicas,
        long revision,
        long installedRevision,
        List<Config> configs,
        Origin origin)
        implements Definition<TopicDefinition> {
    /// Grants on groups and on transactional ids use these names, as if they were topics.
    public static final String GROUPS = "__consumer_offsets";

    public static final String TRANSACTIONS = "__transaction_state";

    private static final int MAX_NAME_LENGTH = 249;

    /// `replacesAnother`: whether a topic of this name was deleted not long before.
    public record Origin(long createdMillis, boolean replacesAnother) {}

    public record Config(String name, String value) {}

    public static boolean isValidName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_NAME_LENGTH
                && name.chars()
                        .allMatch(c ->
                                c < 128
                                        && (Character.isLetterOrDigit(c)
                                                || c == '.'
                                                || c == '_'
                                                || c == '-'))
                && !name.equals(".")
                && !name.equals("..");
    }

    /// What grants call the topic.
    public static String grantName(String name) {
        return "kafka:" + name;
    }

    /// The name of its table. A long one is cut, and ends with a digest.
    public static String tableName(String name) {
        String whole = grantName(name);
        if (whole.length() < RequestLimits.MAX_NAME_BYTES) return whole;
        String digest =
                HexFormat.of()
                        .toHexDigits(
                                UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                                        .getLeastSignificantBits());
        return whole.substring(0, RequestLimits.MAX_NAME_BYTES - digest.length() - 1)
                + "-"
                + digest;
    }

    @Override
    public TopicDefinition with(Definition.State changed) {
        return new TopicDefinition(
                name,
                incarnation,
                changed,
                partitions,
                replicas,
                revision,
                installedRevision,
                configs,
                origin);
    }

    public TopicDefinition revised(int newPartitions, List<Config> newConfigs) {
        return new TopicDefinition(
                name,
                incarnation,
                state,
                newPartitions,
                replicas,
                revision + 1,
                installedRevision,
                newConfigs,
                origin);
    }

    TopicDefinition withRevisionAtLeast(long least) {
        return new TopicDefinition(
                name,
                incarnation,
                state,
                partitions,
                replicas,
                Math.max(revision, least),
                installedRevision,
                configs,
                origin);
    }

    TopicDefinition withInstalled(long installed) {
        return new TopicDefinition(
                name,
                incarnation,
                state,
                partitions,
                replicas,
                revision,
                Math.max(installed, installedRevision),
                configs,
                origin);
    }

    TopicDefinition replacingAnother(boolean does) {
        return new TopicDefinition(
                name,
                incarnation,
                state,
                partitions,
                replicas,
                revision,
                installedRevision,
                configs,
                new Origin(origin.createdMillis, does));
    }

    public boolean isActive() {
        return state == Definition.State.ACTIVE;
    }

    boolean isSettled() {
        return isActive() && installedRevision == revision;
    }

    @Override
    public Bytes encode() {
        return Slot.encode(this);
    }

    public Optional<String> given(String key) {
        for (Config each : configs) if (each.name.equals(key)) return Optional.of(each.value);
        return Optional.empty();
    }

    public String text(TopicConfig config) {
        return configs.isEmpty() ? config.usual() : given(config.key()).orElse(config.usual());
    }

    public long number(TopicConfig config) {
        return Long.parseLong(text(config));
    }

    public boolean isCompacted() {
        return text(TopicConfig.CLEANUP_POLICY).contains("compact");
    }

    public boolean deletesOldRecords() {
        return text(TopicConfig.CLEANUP_POLICY).contains("delete");
    }

    LogRules rules() {
        long replacedMillis = origin.replacesAnother ? origin.createdMillis : 0;
        return deletesOldRecords()
                ? new LogRules(
                        incarnation,
                        revision,
                        number(TopicConfig.RETENTION_MS),
                        number(TopicConfig.RETENTION_BYTES),
                        replacedMillis,
                        partitions)
                : new LogRules(incarnation, revision, -1, -1, replacedMillis, partitions);
    }
}

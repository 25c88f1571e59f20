package io.capstan.replication.primarybackup;

import io.capstan.core.policy.CardText;
import io.capstan.core.policy.Guarantees;

/// Words the guarantee card of a primary-backup table.
final class PrimaryBackupCard {
    private static final String TOLD =
            "; a session that wrote or read one gets CAP-1205 for its reads of that shard, except at"
                    + " eventual and bounded, or if it has used over 64 shards";

    private final Guarantees guarantees;
    private final PrimaryBackupOptions options;
    private final int replicas;

    PrimaryBackupCard(Guarantees guarantees) {
        this.guarantees = guarantees;
        options = PrimaryBackupOptions.of(guarantees.policy());
        replicas = guarantees.policy().replicas();
    }

    CardText text() {
        CardText log = CardText.ofLog(guarantees);
        CardText text =
                log.withHead(
                        "primary_backup N="
                                + replicas
                                + ", ack="
                                + options.ack()
                                + ", min_in_sync="
                                + options.minInSync());
        if (options.canLoseWrites())
            text = text.withTransaction("refused: a failover could lose a commit; use ack=sync");
        if (replicas == 1) return text;
        return text.withSurvives(log.survives() + "; a failover needs the system group's majority")
                .withPartition(partition())
                .withNormally("a write is acknowledged once " + holders() + " it durably")
                .with("can lose", loss());
    }

    private String partition() {
        return "the side with the system group's majority continues if it has "
                + options.minInSync()
                + " of "
                + replicas
                + " replicas and one that is in sync; so does a side with all that are in sync";
    }

    private String holders() {
        return switch (options.ack()) {
            case SYNC -> "all replicas that are in sync hold";
            case SEMI_SYNC -> "the primary and one backup hold";
            case ASYNC -> "the primary holds";
        };
    }

    private String loss() {
        String latest =
                "up to " + CommitRule.MAX_AHEAD + " acknowledged writes of a shard are LOST if ";
        String alone =
                options.minInSync() == 1
                        ? "; while only the primary is in sync, its disk has the only copy"
                        : "";
        return switch (options.ack()) {
                    case SYNC -> "no acknowledged write in a failover";
                    case SEMI_SYNC ->
                            latest + "the primary and a backup fail or are cut off together" + TOLD;
                    case ASYNC -> latest + "its primary fails or is cut off" + TOLD;
                }
                + alone;
    }
}

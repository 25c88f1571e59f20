package io.capstan.core.policy;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;
import java.util.Locale;

/// The guarantee card of a quorum table that reads or writes with `local_majority`.
record LocalGuaranteeText(Guarantees guarantees, QuorumPolicy quorum) {
    CardText text() {
        return new CardText(
                headLine(),
                readsLine(),
                survivesLine(),
                partitionLine(),
                "a write goes to all replicas and waits for "
                        + describe(quorum.writeQuorum())
                        + ", a read for "
                        + describe(quorum.readQuorum()),
                CardText.NO_TRANSACTIONS);
    }

    private TablePolicy policy() {
        return guarantees.policy();
    }

    private boolean isAllLocal() {
        return quorum.readQuorum().isLocal() && quorum.writeQuorum().isLocal();
    }

    private String headLine() {
        return String.format(
                Locale.ROOT,
                "quorum N=%d R=%s W=%s%s, %s",
                policy().replicas(),
                size(quorum.readQuorum()),
                size(quorum.writeQuorum()),
                quorum.sloppy() ? " sloppy" : "",
                ConflictText.name(quorum.conflict()));
    }

    private String readsLine() {
        return policy().consistency()
                + seenWrites()
                + "; a request may ask for any level but linearizable"
                + policy().floor().map(least -> ", never below " + least).orElse("");
    }

    private String seenWrites() {
        if (guarantees.readsMeetWrites()) return " sees every acknowledged write (R+W>N)";
        return isAllLocal()
                ? " sees every write acknowledged in its own region, and may miss those of others"
                : " may miss acknowledged writes";
    }

    private String survivesLine() {
        if (policy().replicas() == 1) return "no replica failure: there is only one copy";
        if (!quorum.writeQuorum().isLocal())
            return String.format(
                    Locale.ROOT,
                    "%d of %d replicas down for writes; a minority of a region's for reads there",
                    guarantees.writeFaultTolerance(),
                    policy().replicas());
        return "a minority of a region's replicas down, for "
                + (isAllLocal() ? "reads and writes" : "writes")
                + " there; with a region, its latest acknowledged writes can be LOST";
    }

    private String partitionLine() {
        String sides =
                isAllLocal()
                        ? "each region continues alone"
                        : "a side reads with "
                                + describe(quorum.readQuorum())
                                + " and writes with "
                                + describe(quorum.writeQuorum());
        return sides + ConflictText.inPartition(quorum.conflict());
    }

    private String size(ReplicaCount count) {
        return count.isLocal() ? count.toString() : "" + count.resolve(policy().replicas());
    }

    private String describe(ReplicaCount count) {
        return count.isLocal()
                ? "a majority in its region"
                : size(count) + " of " + policy().replicas();
    }
}

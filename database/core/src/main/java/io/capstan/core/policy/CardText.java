package io.capstan.core.policy;

import java.util.ArrayList;
import java.util.List;

/// The lines of a [GuaranteeCard], as a protocol words them.
///
/// @param head such as `raft N=3, quorum 2`; the card adds the table's name and its shards
/// @param more further lines, such as what stays trusted
public record CardText(
        String head,
        String reads,
        String survives,
        String partition,
        String normally,
        String transaction,
        List<Line> more) {
    /// The `transaction` line of a table that merges writes.
    public static final String NO_TRANSACTIONS = "refused: the table has no single order of writes";

    public record Line(String label, String text) {}

    public CardText {
        more = List.copyOf(more);
    }

    public CardText(
            String head,
            String reads,
            String survives,
            String partition,
            String normally,
            String transaction) {
        this(head, reads, survives, partition, normally, transaction, List.of());
    }

    /// The text for a leader that acknowledges a write once a quorum holds it.
    public static CardText ofLog(Guarantees guarantees) {
        return new LogGuaranteeText(guarantees).text();
    }

    public CardText withHead(String text) {
        return new CardText(text, reads, survives, partition, normally, transaction, more);
    }

    public CardText withReads(String text) {
        return new CardText(head, text, survives, partition, normally, transaction, more);
    }

    public CardText withSurvives(String text) {
        return new CardText(head, reads, text, partition, normally, transaction, more);
    }

    public CardText withPartition(String text) {
        return new CardText(head, reads, survives, text, normally, transaction, more);
    }

    public CardText withNormally(String text) {
        return new CardText(head, reads, survives, partition, text, transaction, more);
    }

    public CardText withTransaction(String text) {
        return new CardText(head, reads, survives, partition, normally, text, more);
    }

    /// Without the further line that has this label.
    CardText without(String label) {
        return new CardText(
                head,
                reads,
                survives,
                partition,
                normally,
                transaction,
                more.stream().filter(line -> !line.label().equals(label)).toList());
    }

    /// With a further line at the end.
    public CardText with(String label, String text) {
        List<Line> all = new ArrayList<>(more);
        all.add(new Line(label, text));
        return new CardText(head, reads, survives, partition, normally, transaction, all);
    }
}

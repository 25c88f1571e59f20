package io.capstan.sql.execution;

import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.SlotList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A join in a [RowProgram].
///
/// A hash join has the `rows` of its small side. The shard gets only the columns that the program
/// reads. It answers with the number of a matching row, and the session takes that row from its own
/// hash table.
///
/// A merge join has a `partner` instead, whose primary keys begin with the probe keys. The shard
/// answers with the number 0 for any match, and with the partner's columns.
///
/// @param computed the values that are computed before the join
/// @param slots those of the right side. At a shard, the last one holds the row's number.
/// @param rows each with the values of the `slots`, and then those of the keys
/// @param conditions what the joined rows must satisfy
record ProgramJoin(
        List<Compute.Output> computed,
        JoinType type,
        HashMatch match,
        SlotList slots,
        List<@Nullable Object[]> rows,
        List<Expression> conditions,
        @Nullable JoinPartner partner) {
    /// The most rows of all joins of a program. Each part carries and hashes them again, so they
    /// must be far fewer than its own. A larger table stays in the session.
    static final int MAX_ROWS = 8_192;

    /// Further joins stay in the session.
    static final int MAX_JOINS = RowsToRead.Part.MAX_PARTNERS;

    ProgramJoin withRows(List<@Nullable Object[]> built) {
        return new ProgramJoin(computed, type, match, slots, built, conditions, partner);
    }

    /// The join with as many of its conditions as a shard can test, or null if no shard can run it.
    /// It declares its slots to the writer.
    @Nullable ProgramJoin forShards(ExpressionWriter writer) {
        if (!Compute.canWrite(computed, writer)
                || !writer.canWriteAll(match.probeKeys())
                || !match.buildKeys().stream()
                        .allMatch(key -> writer.canWrite(new Constant(null, key.type()))))
            return null;
        slots.toSet().stream().forEach(writer::declare);
        if (!writer.canWriteAll(partnerConditions()) || !writer.canWriteAll(match.residual()))
            return null;
        List<Expression> tested = conditions.stream().takeWhile(writer::canWrite).toList();
        return new ProgramJoin(computed, type, match, slots, rows, tested, partner);
    }

    /// Everything that a shard evaluates for it.
    List<Expression> inputs() {
        return Stream.of(Compute.values(computed), match.probeKeys(), match.residual(), conditions)
                .flatMap(List::stream)
                .toList();
    }

    private List<Expression> partnerConditions() {
        return partner == null ? List.of() : partner.conditions();
    }

    /// Those that follow its number in a result with a match.
    List<RowProgram.StoredColumn> sentColumns() {
        return partner == null ? List.of() : partner.sentColumns();
    }

    boolean canDropRows() {
        return type != JoinType.LEFT || !conditions.isEmpty();
    }

    /// At a shard: the slot with the number of the matching row, which is null if there is none.
    int numberSlot() {
        return slots.get(slots.size() - 1);
    }
}

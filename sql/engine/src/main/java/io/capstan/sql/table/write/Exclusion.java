package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An exclusion constraint with its operators bound. Its index orders the rows by the constraint's
/// values, as a B-tree would.
///
/// Rows can conflict only within a *group*: the rows that agree in the leading parts whose operator
/// is `=`. If just one part follows, which forbids overlapping ranges, then a group without
/// conflicts is a sequence of disjoint ranges, and a new row need only be compared with its two
/// neighbours.
final class Exclusion {
    private final BoundIndex index;
    private final TableLink link;
    private final List<ResolvedCall> operators = new ArrayList<>();
    private final int groupParts;
    private final boolean onlyNeighboursConflict;

    Exclusion(CatalogNamespace names, TableDefinition table, BoundIndex index) {
        this.index = index;
        link = new TableLink(names.catalog(), table, index.definition(), index.format());
        List<String> symbols = table.traits().of(index.definition().oid()).exclusionOperators();
        for (SqlType type : index.types())
            operators.add(
                    names.forStoredText()
                            .functions()
                            .operator(symbols.get(operators.size()), type, type));
        groupParts = (int) symbols.stream().takeWhile("="::equals).count();
        onlyNeighboursConflict =
                groupParts == symbols.size() - 1
                        && symbols.getLast().equals("&&")
                        && index.types()
                                .getLast()
                                .name()
                                .matches("(int4|int8|num|ts|tstz|date)range");
    }

    /// A row that takes part: it meets the constraint's condition, and none of its values is NULL.
    @SuppressWarnings("ArrayRecordComponent") // members are never compared
    record Member(Bytes rowKey, Bytes entryKey, @Nullable Object[] values) {}

    IndexDefinition definition() {
        return index.definition();
    }

    TableLink link() {
        return link;
    }

    boolean onlyNeighboursConflict() {
        return onlyNeighboursConflict;
    }

    @Nullable Member member(@Nullable Object[] row, Bytes rowKey, Execution execution) {
        BoundIndex.Entry entry =
                index.entries(execution, row, rowKey).stream().findFirst().orElse(null);
        @Nullable Object[] values = entry == null ? null : index.values(execution, row);
        return entry == null || values == null || TableLink.hasNull(values)
                ? null
                : new Member(rowKey, entry.key(), values);
    }

    /// The prefix of the entries of the member's group.
    Bytes groupOf(Member member) {
        return index.format().key(Arrays.copyOf(member.values(), groupParts));
    }

    boolean conflict(Member one, Member other, FunctionContext context) {
        context.checkInterrupt();
        for (int i = 0; i < operators.size(); i++)
            if (!Objects.equals(
                    operators.get(i).invoke(context, one.values()[i], other.values()[i]), true))
                return false;
        return true;
    }

    String describe(Member member, ConstraintErrors errors) {
        return errors.describe(definition().parts(), index.types(), member.values());
    }
}

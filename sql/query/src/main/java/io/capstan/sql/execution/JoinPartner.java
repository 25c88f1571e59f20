package io.capstan.sql.execution;

import io.capstan.core.shard.KeyRange;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.Index;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The right side of a merge join, as a table that a shard of the left side reads itself.
///
/// @param conditions what its rows must satisfy
record JoinPartner(
        int storageId, List<RowProgram.StoredColumn> columns, List<Expression> conditions) {
    KeyRange range() {
        return StorageKeys.range(storageId);
    }

    List<RowProgram.StoredColumn> sentColumns() {
        return columns.stream().filter(RowProgram.StoredColumn::isSent).toList();
    }

    /// The values with which the primary keys of a left row's matches begin. Null unless these
    /// stand for all equalities of the join, and a shard encodes them as they are stored.
    static @Nullable List<Expression> keysOf(HashMatch match, IndexScan right) {
        Index index = right.index();
        if (!index.primary() || index.isSpread() || index.backward()) return null;
        List<Integer> slots = match.buildKeys().stream().map(JoinPartner::slotOf).toList();
        List<Expression> keys = new ArrayList<>();
        int unused = slots.size();
        for (int i = 0; unused > 0 && i < index.parts().size(); i++) {
            Index.Part part = index.parts().get(i);
            int equality = slots.indexOf(right.table().slots().get(part.column()));
            Expression key = equality >= 0 ? match.probeKeys().get(equality) : fixed(right, i);
            SqlType stored = right.table().table().columns().get(part.column()).type();
            if (key == null || part.descending() || !encodeAlike(key.type(), stored)) return null;
            keys.add(key);
            if (equality >= 0) unused--;
        }
        return unused == 0 ? keys : null;
    }

    /// The same scan from a value of one of the join's keys on.
    ///
    /// @param key the position of that among the equalities
    record Rest(IndexScan scan, List<Expression> conditions, int key, SqlType type) {
        /// Null unless the rows ascend by one of the keys alone.
        static @Nullable Rest of(HashMatch match, IndexScan scan, List<Expression> conditions) {
            int fixed = scan.prefix().size();
            if (fixed == scan.index().parts().size()
                    || !scan.prefix().stream().allMatch(KeyValues.One.class::isInstance))
                return null;
            int slot = scan.table().slots().get(scan.index().parts().get(fixed).column());
            int key = match.buildKeys().stream().map(JoinPartner::slotOf).toList().indexOf(slot);
            return key < 0
                    ? null
                    : new Rest(scan, conditions, key, match.probeKeys().get(key).type());
        }

        Operator from(@Nullable Object value) {
            return new IndexScan(
                    scan.table(),
                    scan.index(),
                    scan.prefix(),
                    new IndexScan.Bound(new Constant(value, type), true),
                    scan.upper(),
                    scan.skipsNulls(),
                    conditions);
        }
    }

    private static @Nullable Expression fixed(IndexScan scan, int part) {
        return part < scan.prefix().size()
                        && scan.prefix().get(part) instanceof KeyValues.One(Expression value)
                ? value
                : null;
    }

    /// -1 unless it has the values of a column.
    private static int slotOf(Expression key) {
        if (key instanceof Conversion cast)
            return cast.cast().keepsValue() && encodeAlike(cast.type(), cast.operand().type())
                    ? slotOf(cast.operand())
                    : -1;
        return key instanceof SlotValue column ? column.slot() : -1;
    }

    private static boolean encodeAlike(SqlType one, SqlType other) {
        return TypeCodec.supports(one)
                && TypeCodec.supports(other)
                && (one.is(other)
                        || (one.isInteger() && other.isInteger())
                        || (isText(one) && isText(other)));
    }

    private static boolean isText(SqlType type) {
        return type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR);
    }
}

package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;

/// Chooses the one type for the branches of a `UNION`, `CASE`, `VALUES` or a similar construct: the
/// first known type, widened by those that follow, or `text` if all are unknown.
public final class CommonType {
    private CommonType() {}

    public static SqlType of(String construct, List<SqlType> types) {
        return choose(construct, types, (error, _) -> error);
    }

    /// An error gets the position of the branch that does not fit.
    public static SqlType of(
            String construct, List<SqlType> types, IntUnaryOperator positionOfIndex) {
        return choose(
                construct, types, (error, index) -> error.at(positionOfIndex.applyAsInt(index)));
    }

    /// The common type without modifiers, if there is one.
    public static Optional<SqlType> find(List<SqlType> given) {
        List<SqlType> types = withoutDifferentDomains(given);
        SqlType common = SqlType.UNKNOWN;
        for (SqlType type : types) {
            if (!sameCategory(common, type)) return Optional.empty();
            common = widen(common, type);
        }
        for (SqlType type : types) {
            if (!Casts.isImplicit(type, common)) return Optional.empty();
        }
        return Optional.of(common.isUnknown() ? SqlType.TEXT : common.withoutTypmod());
    }

    /// An array of a domain and one of its base type convert both ways, so the first of them wins.
    public static SqlType withDomainOfElements(SqlType common, List<SqlType> types) {
        return types.stream()
                .filter(type -> type.withoutDomains().is(common))
                .findFirst()
                .filter(first -> !first.isDomain() && !first.hasDomainOf(common))
                .map(first -> first.withoutTypmod().withCollation(common.collation()))
                .orElse(common);
    }

    private static SqlType choose(
            String construct,
            List<SqlType> given,
            BiFunction<SqlException, Integer, SqlException> locate) {
        List<SqlType> types = withoutDifferentDomains(given);
        SqlType common = SqlType.UNKNOWN;
        for (int i = 0; i < types.size(); i++) {
            if (!sameCategory(common, types.get(i)))
                throw locate.apply(unmatched(construct, common, types.get(i)), i);
            common = widen(common, types.get(i));
        }
        for (int i = 0; i < types.size(); i++) {
            SqlType type = types.get(i);
            if (!Casts.isImplicit(type, common))
                throw locate.apply(inconvertible(construct, type, common), i);
            if (!type.is(common) || type.typmod() != common.typmod())
                common = common.withoutTypmod();
            if (!type.isUnknown()
                    && (!type.fields().equals(common.fields())
                            || (common.definition() != null
                                    && !common.kind().isVector()
                                    && !type.is(common))))
                common = common.isArray() ? SqlType.RECORD.array() : SqlType.RECORD;
        }
        return (common.isUnknown() ? SqlType.TEXT : common).withCollation(Collation.common(given));
    }

    /// A domain stays only if all have it. An array of one is no domain, so a literal can join it.
    private static List<SqlType> withoutDifferentDomains(List<SqlType> types) {
        SqlType known = SqlType.UNKNOWN;
        for (SqlType type : types) if (known.isUnknown()) known = type;
        for (SqlType type : types) {
            if (!type.hasDomainOf(known) && !(type.isUnknown() && known.isArray()))
                return types.stream().map(SqlType::withoutDomains).toList();
        }
        return types;
    }

    private static boolean sameCategory(SqlType a, SqlType b) {
        return a.isUnknown()
                || b.isUnknown()
                || (a.is(SqlType.RECORD) && b.is(SqlType.RECORD))
                || a.category() == b.category();
    }

    private static SqlType widen(SqlType common, SqlType next) {
        if (common.isUnknown()) return next;
        return !common.isPreferred()
                        && !Casts.isImplicit(next, common)
                        && Casts.isImplicit(common, next)
                ? next
                : common;
    }

    private static SqlException unmatched(String construct, SqlType a, SqlType b) {
        return new SqlException(
                SqlState.DATATYPE_MISMATCH,
                construct
                        + " types "
                        + a.displayName()
                        + " and "
                        + b.displayName()
                        + " cannot be matched");
    }

    private static SqlException inconvertible(String construct, SqlType from, SqlType to) {
        return new SqlException(
                SqlState.CANNOT_COERCE,
                construct
                        + " could not convert type "
                        + from.displayName()
                        + " to "
                        + to.displayName());
    }
}

package io.capstan.node.control;

import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.wire.RoleCodec;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;

/// Refuses a rate limit that would limit nothing. Any limit can be removed.
final class RateLimitCheck {
    private RateLimitCheck() {}

    static Optional<Refusal> refusal(Catalog catalog, RateLimit limit) {
        if (limit.perSecond() == 0) return Optional.empty();
        if (!limit.table().isEmpty()
                && catalog.tables().stream().noneMatch(table -> limit.covers(table.name())))
            return Refusal.refused(
                    ErrorCode.UNKNOWN_TABLE,
                    "there is no table '"
                            + limit.table()
                            + "'; name one of capstan table list, or a SQL database as sql.NAME");
        if (!limit.user().isEmpty()
                && RoleCodec.decodeAll(catalog.row(CatalogKeys.ROLES)).user(limit.user()).isEmpty())
            return Refusal.refused(
                    ErrorCode.UNKNOWN_ROLE,
                    "there is no user '" + limit.user() + "'; see capstan user list");
        List<RateLimit> others = RateLimit.in(catalog.rows());
        if (others.size() >= RateLimit.MAX_LIMITS && others.stream().noneMatch(limit::hasSubjectOf))
            return Refusal.refused(
                    ErrorCode.MALFORMED,
                    "the cluster has " + others.size() + " limits, and takes no more; remove some");
        return catalog.versionRefusal(Feature.OVERLOAD_PROTECTION, "a rate limit");
    }
}

package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.access.RoleNames;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.request.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The most requests per second that each node admits for a table, for a user, or for a user of a
/// table. An empty `table` or `user` stands for all of them together.
///
/// It is set like a [ClusterSetting], under the name `limit/TABLE/USER`; the value 0 removes it.
@Internal
public record RateLimit(String table, String user, long perSecond) {
    /// More are refused.
    public static final int MAX_LIMITS = 1_000;

    public static final long MAX_PER_SECOND = 10_000_000;

    private static final String PREFIX = "limit/";
    private static final String SQL_STORAGE = "sql.";
    private static final String TABLE = "[\\w.-]{0,128}";
    private static final Pattern NAME = Pattern.compile(PREFIX + "([^/]*)/(.*)");

    /// The prefix of their rows in the system table.
    public static final Bytes ROWS = JobKeys.SETTINGS.concat(Bytes.utf8(PREFIX));

    /// Empty if the setting is no valid limit, nor the removal of one.
    public static Optional<RateLimit> parse(String settingName, String value) {
        Matcher name = NAME.matcher(settingName);
        if (!name.matches() || !value.matches("\\d{1,9}")) return Optional.empty();
        return Optional.of(new RateLimit(name.group(1), name.group(2), Long.parseLong(value)))
                .filter(limit -> limit.problem().isEmpty());
    }

    /// The limits among these rows of the system table.
    public static List<RateLimit> in(SortedMap<Bytes, Bytes> rows) {
        List<RateLimit> limits = new ArrayList<>();
        rows.subMap(ROWS, ROWS.prefixEnd())
                .forEach((key, value) ->
                        parse(
                                        key.slice(JobKeys.SETTINGS.length(), key.length()).utf8(),
                                        value.utf8())
                                .filter(limit -> limit.perSecond > 0)
                                .ifPresent(limits::add));
        return limits;
    }

    /// Why there can be no such limit; empty if there can.
    public Optional<String> problem() {
        if (table.isEmpty() && user.isEmpty())
            return Optional.of("a limit needs a table, a user or both");
        if (!Gateways.withoutReservedColon(table).matches(TABLE))
            return Optional.of("'" + table + "' is not the name of a table");
        if (table.equals("system")) return Optional.of("the system table cannot be limited");
        if (perSecond < 0 || perSecond > MAX_PER_SECOND)
            return Optional.of("a limit is at most " + MAX_PER_SECOND + " requests per second");
        return user.isEmpty() ? Optional.empty() : RoleNames.problem(user);
    }

    /// A SQL database is limited as `sql.NAME`, which includes the tables that it stores apart. So
    /// do the nested names of a gateway.
    public boolean covers(String name) {
        return name.equals(table)
                || (name.startsWith(table)
                        && name.startsWith(".", table.length())
                        && (table.startsWith(SQL_STORAGE)
                                || Gateways.claiming(table)
                                        .filter(its ->
                                                its.hasNestedNames() && its.isDataName(table))
                                        .isPresent()));
    }

    public boolean hasSubjectOf(RateLimit other) {
        return table.equals(other.table) && user.equals(other.user);
    }

    public String settingName() {
        return PREFIX + table + "/" + user;
    }

    /// The change of the system table that sets or removes it.
    public Mutation mutation() {
        Bytes key = JobKeys.SETTINGS.concat(Bytes.utf8(settingName()));
        return perSecond == 0
                ? new Mutation.Delete(key)
                : new Mutation.Put(key, Bytes.utf8(Long.toString(perSecond)));
    }

    /// Such as "user 'ann' on table 'orders'".
    public String subject() {
        if (user.isEmpty()) return "table '" + table + "'";
        return "user '" + user + "'" + (table.isEmpty() ? "" : " on table '" + table + "'");
    }
}

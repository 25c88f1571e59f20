package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.RoleCodec;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.kernel.roles.RoleLimits;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;
import java.util.Optional;

/// Changes of roles as one conditional write of their row.
///
/// A refusal may only mean that this node's copy is old. So it is answered once the system group
/// has confirmed the copy, by the same conditions without a write.
record RoleUpdate(
        List<Condition> conditions, List<Mutation> mutations, Optional<Refusal> refusalIfUnchanged)
        implements ClusterOperation {

    static RoleUpdate of(
            Catalog catalog,
            List<RoleChange> changes,
            Fields fields,
            AccessKeySealing sealing,
            HybridTime now) {
        List<Condition> conditions =
                List.of(
                        new Condition.Exists(CatalogKeys.CLUSTER_VERSION),
                        SystemTableRequests.unchanged(catalog, CatalogKeys.ROLES));
        Roles before = RoleCodec.decodeAll(catalog.row(CatalogKeys.ROLES));
        RoleEditor editor = new RoleEditor(before);
        Optional<Refusal> badField = editor.applyFields(fields);
        if (badField.isPresent()) return new RoleUpdate(conditions, List.of(), badField);
        for (RoleChange change : changes) {
            Optional<Refusal> refusal = editor.apply(change);
            if (refusal.isPresent()) return new RoleUpdate(conditions, List.of(), refusal);
            if (change instanceof RoleChange.Create)
                for (StandingJob job : catalog.jobRows().standing())
                    if (job.owner().equals(change.role())) return refuseOwnersName(catalog, job);
        }
        try {
            sealing.changes(before, editor.result()).forEach(editor::apply);
        } catch (SecretUnavailable missing) {
            return new RoleUpdate(
                    conditions,
                    List.of(),
                    Refusal.refused(ErrorCode.MALFORMED, "the node " + missing.getMessage()));
        }
        Optional<Refusal> tooEarly =
                catalog.versionRefusal(Feature.RIGHTS_HISTORY, "the history of roles");
        if (tooEarly.isPresent() && !editor.result().history().equals(RoleHistory.NONE))
            return new RoleUpdate(conditions, List.of(), tooEarly);
        Roles after =
                tooEarly.isEmpty()
                        ? RoleTimes.stamped(before, editor.result(), changes, now)
                        : editor.result();
        Optional<String> problem = RoleLimits.problem(before, after);
        if (problem.isEmpty())
            return new RoleUpdate(
                    conditions,
                    List.of(
                            new Mutation.Put(
                                    CatalogKeys.ROLES,
                                    ReleasedRoles.toStore(
                                            after, catalog.allows(Feature.TAGGED_FIELDS)))),
                    Optional.empty());
        var tooLarge = new Refusal(ErrorCode.VALUE_TOO_LARGE, problem.get());
        return new RoleUpdate(conditions, List.of(), Optional.of(tooLarge));
    }

    /// A job knows its owner by name. It would send what the new user may read to the address that
    /// the dropped one has chosen.
    private static RoleUpdate refuseOwnersName(Catalog catalog, StandingJob job) {
        return new RoleUpdate(
                List.of(
                        SystemTableRequests.unchanged(catalog, CatalogKeys.ROLES),
                        SystemTableRequests.unchanged(catalog, job.key())),
                List.of(),
                Refusal.refused(
                        ErrorCode.MALFORMED,
                        job.description()
                                + " belongs to an earlier user "
                                + job.owner()
                                + " and would get the rights of the new one; drop it or take it over first"));
    }

    @Override
    public Bytes key() {
        return CatalogKeys.ROLES;
    }

    /// Users who change their own password must not see the row.
    @Override
    public Bytes value() {
        return Bytes.EMPTY;
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }
}

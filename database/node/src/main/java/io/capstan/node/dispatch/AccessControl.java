package io.capstan.node.dispatch;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.AccessKeySealing;
import java.util.Optional;

/// Decides about each request of a client before the node does anything else with it. Called on the
/// host's thread; must not block.
public interface AccessControl {
    /// An insecure node allows everything, except preparing users for the day when it is secured.
    AccessControl INSECURE =
            (request, _) ->
                    request.operation() instanceof AdminOperation.ChangeRoles
                            ? Optional.of(
                                    new Refusal(
                                            ErrorCode.PERMISSION_DENIED,
                                            "an insecure cluster has no users; start its nodes with"
                                                    + " --certs"))
                            : Optional.empty();

    Optional<Refusal> refusal(Request request, Catalog catalog);

    /// The user as whom this client has logged in; empty if the node has no users.
    default String user(NodeId client) {
        return "";
    }

    /// Whether the client may check the answers of this table's replicas itself: send the key of
    /// `session`, or without one ask who the replicas are.
    default boolean allowsAttestations(
            NodeId client, Optional<ClientId> session, TableEntry table) {
        return true;
    }

    default AccessKeySealing sealing() {
        return AccessKeySealing.NONE;
    }

    /// A request that was allowed has its outcome.
    default void finished(Request request, NodeOutcome outcome) {}

    /// Called in each turn before its requests are checked, and again before its answers leave.
    default void catalogUpdated(Catalog catalog) {}
}

package io.capstan.kafka.group;

import java.util.List;

/// A member of a group, without its metadata and its assignment, which have rows of their own.
///
/// @param protocols the ways of assigning that it knows, by preference
/// @param hasAnswered whether it has joined in the phase [Phase#JOINING], and otherwise whether it
///   has asked for its assignment
public record Member(
        MemberName name,
        String client,
        String host,
        int sessionMillis,
        int rebalanceMillis,
        List<String> protocols,
        int metadataBytes,
        boolean hasAnswered) {
    String id() {
        return name.id();
    }

    Member answered(boolean has) {
        return new Member(
                name, client, host, sessionMillis, rebalanceMillis, protocols, metadataBytes, has);
    }
}

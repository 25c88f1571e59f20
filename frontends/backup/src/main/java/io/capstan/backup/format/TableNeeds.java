package io.capstan.backup.format;

import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// What a saved table asks of the cluster that it is restored in, beyond its policy and placement.
///
/// @param replicas those that it is to grow to
/// @param clusterVersion the first whose nodes understand its rows; 0 if any does
public record TableNeeds(Optional<DeclaredReplicas> replicas, int clusterVersion) {
    public static final TableNeeds NONE = new TableNeeds(Optional.empty(), 0);

    void write(WireWriter out) {
        out.text(replicas.map(DeclaredReplicas::optionValue).orElse("")).varint(clusterVersion);
    }

    static TableNeeds read(WireReader in) {
        return new TableNeeds(DeclaredReplicas.parse(in.text()), in.varintAsInt());
    }
}

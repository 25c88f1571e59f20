package io.capstan.node.host;

import io.capstan.core.format.Feature;
import io.capstan.core.gateway.GatewayProvider;
import io.capstan.core.gateway.GatewayTraits;
import java.util.List;
import java.util.Optional;

/// A gateway that only its description makes known to the database.
public final class SampleGateway implements GatewayTraits, GatewayProvider {
    static final int FIRST_PROGRAM = 4_096;

    @Override
    public List<GatewayTraits> gateways() {
        return List.of(this);
    }

    @Override
    public String word() {
        return "sample";
    }

    @Override
    public String displayName() {
        return "Sample";
    }

    @Override
    public Feature feature() {
        return Feature.MEMORY_PROGRAMS;
    }

    @Override
    public int firstProgram() {
        return FIRST_PROGRAM;
    }

    @Override
    public boolean keepsEpochs(String table) {
        return isDataName(table);
    }

    @Override
    public Optional<String> whyOneShard(String table) {
        return Optional.of("it is read in one step").filter(_ -> isOwnName(table));
    }
}

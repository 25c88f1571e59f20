package io.capstan.core.gateway;

import io.capstan.core.Internal;
import java.util.List;

/// The service through which [Gateways] finds them.
@Internal
public interface GatewayProvider {
    List<? extends GatewayTraits> gateways();
}

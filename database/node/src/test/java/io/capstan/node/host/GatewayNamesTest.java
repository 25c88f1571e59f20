package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.request.RequestLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayNamesTest {
    @Test
    void aLaterGatewayTakesNoNameThatAUserCouldHave() {
        assertThat(List.of("sample", "sample.keys", "sample-own.schema"))
                .allMatch(name -> Gateways.claiming(name).isEmpty());
        assertThat(List.of("other:keys", "sample:a:b", "sample:a/b"))
                .allMatch(name -> RequestLimits.nameRefusal(name).isPresent());
    }

    @Test
    void itsTablesCanBeGrantedAndLimited() {
        assertThat(new Grant(Privilege.READ, "sample:*", Bytes.utf8("/a")).problem()).isEmpty();
        var limit = new RateLimit("sample:keys", "", 5);
        assertThat(RateLimit.parse(limit.settingName(), "5")).contains(limit);
    }
}

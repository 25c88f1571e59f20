package io.capstan.core.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.TableId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static ParseResult<Placement> parse(String places) {
        return Placement.NONE.with(
                Map.of("placement", places, "leader_preference", "zone=a,region=eu"));
    }

    @Test
    void zonesBelongToTheRegionBeforeThemAndTheRowIsReadBackUnchanged() {
        Placement placement =
                ((ParseResult.Value<Placement>) parse("region=eu,zone=a,zone=b,region=us")).value();
        assertThat(placement.places())
                .containsExactly(
                        new Locality("eu", "a"), new Locality("eu", "b"), new Locality("us", ""));

        TableId table = new TableId(2);
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        rows.put(Placement.key(table), Bytes.utf8(placement.toString()));
        assertThat(placement)
                .hasToString(
                        "leader_preference=region=eu,zone=a placement=region=eu,zone=a,region=eu,zone=b,region=us");
        assertThat(Placement.in(rows, table)).isEqualTo(placement);
    }

    @Test
    void malformedPlacesAreRefused() {
        for (String text :
                List.of(
                        "",
                        "eu",
                        "region=",
                        "region=e u",
                        "rack=1",
                        "region=eu,",
                        "zone=a,region=eu"))
            assertThat(parse(text)).as(text).isInstanceOf(ParseResult.Invalid.class);
        assertThat(Locality.parse("region=eu,region=us")).isInstanceOf(ParseResult.Invalid.class);
    }
}

package io.capstan.cql.schema;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.cql.ddl.Definitions;
import io.capstan.cql.ddl.Description;
import io.capstan.cql.parser.CqlParser;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.type.Uuids;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyspaceCodecTest {
    private static final String VERSION_1 =
            "0100016b01000000020005636c617373002b6f72672e6170616368652e63617373616e6472612e6c"
                    + "6f6361746f722e53696d706c65537472617465677900127265706c69636174696f6e5f666163746f"
                    + "720001330000000200017a00010001610132000000020108000161000100017a013000017a000000"
                    + "01000174000000000000000100000000000000020000000000070000000500000001000170010900"
                    + "000000000000000002000163013100000001010d010000000001000000030001730022010902ffff"
                    + "ffff000000000500016d00210109013000016103ffffffff0000000006000175003000016103ffff"
                    + "ffff00000000010000000400016c0020010903ffffffff0000000001000000000001690000000503"
                    + "000373616900000000020007636f6d6d656e7400000178000b636f6d7072657373696f6e01000000"
                    + "010007656e61626c6564000566616c7365";

    private static Keyspace keyspace() {
        var keyspaces = new TreeMap<String, Keyspace>();
        for (String text :
                List.of(
                        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                        "CREATE TYPE z (a vector<float, 2>)",
                        "CREATE TYPE a (z frozen<z>)",
                        "CREATE TABLE t (p int, c tuple<text>, s set<int> static, l list<int>, m map<int, frozen<a>>, u a, PRIMARY KEY (p, c))"
                                + " WITH CLUSTERING ORDER BY (c DESC) AND comment = 'x' AND compression = {}",
                        "ALTER TABLE t DROP l",
                        "CREATE INDEX i ON t (keys(m)) USING 'sai'")) {
            var definitions = new Definitions(new Schema(0, keyspaces), List.of(), Uuids.of(1, 2));
            keyspaces.put(
                    "k",
                    requireNonNull(
                            requireNonNull(
                                            definitions.apply(
                                                    (Definition)
                                                            CqlParser.parse(text, "k").statement()))
                                    .after()));
        }
        return requireNonNull(keyspaces.get("k"));
    }

    @Test
    void theStoredFormNeverChanges() {
        assertThat(KeyspaceCodec.encode(keyspace()).hex()).isEqualTo(VERSION_1);
    }

    @Test
    void aStoredKeyspaceIsReadAsItWasDefined() {
        Keyspace read = KeyspaceCodec.decode(Bytes.wrap(HexFormat.of().parseHex(VERSION_1)));
        assertThat(Description.of(read, true, true))
                .isEqualTo(Description.of(keyspace(), true, true));
        assertThat(KeyspaceCodec.encode(read).hex()).isEqualTo(VERSION_1);
    }
}

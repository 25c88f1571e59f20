package io.capstan.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/// Indexes store ICU's sort keys, and definitions the oids of built-in collations. If one of these
/// tests fails after an update of the library, existing indexes could no longer be read.
class CollationKeysTest {
    @Test
    void theKeysOfAllCharactersStayTheSame() {
        var sum = new CRC32();
        for (String name : List.of("und-x-icu", "sv-x-icu", "zh-x-icu", "de_DE")) {
            SqlType type = collated(name);
            for (int character = 1; character < 0xD800; character += 3)
                sum.update(KeyEncoding.encode(type, Character.toString(character)).toArray());
        }
        assertThat(sum.getValue()).isEqualTo(3_966_938_788L);
    }

    @Test
    void builtInCollationsKeepTheirOids() {
        var sum = new CRC32();
        BuiltInCollation.all()
                .forEach(each -> sum.update(Bytes.utf8(each.oid() + each.name()).toArray()));
        assertThat(sum.getValue()).isEqualTo(3_245_326_978L);
    }

    @Test
    void keysAreInTheOrderOfTheirTexts() {
        SqlType type = collated("de-x-icu");
        List<String> words =
                List.of(
                        "", " ", "a", "A", "ä", "a\u0308", "a\u0001", "ab", "Ab", "b", "ß", "ss",
                        "😀");
        for (String a : words) {
            for (String b : words)
                assertThat(
                                Integer.signum(
                                        KeyEncoding.encode(type, a)
                                                .compareTo(KeyEncoding.encode(type, b))))
                        .as("%s and %s", a, b)
                        .isEqualTo(Integer.signum(Values.compare(type, a, b)));
        }
    }

    private static SqlType collated(String name) {
        return SqlType.TEXT.withCollation(
                BuiltInCollation.find(each -> each.name().equals(name)).orElseThrow().collation());
    }
}

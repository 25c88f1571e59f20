package io.capstan.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What GRANT can allow on an object. A set of them is an `int` of their [#bit]s, which is stored.
public enum SqlPrivilege {
    INSERT('a'),
    SELECT('r'),
    UPDATE('w'),
    DELETE('d'),
    TRUNCATE('D'),
    REFERENCES('x'),
    TRIGGER('t'),
    EXECUTE('X'),
    USAGE('U'),
    CREATE('C'),
    TEMPORARY('T'),
    CONNECT('c'),
    SET('s'),
    ALTER_SYSTEM('A');

    private final char letter;

    SqlPrivilege(char letter) {
        this.letter = letter;
    }

    /// As in an `aclitem`.
    public char letter() {
        return letter;
    }

    public int bit() {
        return 1 << letters().indexOf(letter);
    }

    /// In the order of their bits.
    public static String letters() {
        return "arwdDxtXUCTcsA";
    }

    public String keywords() {
        return name().replace('_', ' ');
    }

    /// `letters` must all be known.
    public static int bits(String letters) {
        return letters.chars()
                .map(letter -> 1 << letters().indexOf(letter))
                .reduce(0, (a, b) -> a | b);
    }

    public static List<SqlPrivilege> in(int bits) {
        return Stream.of(values()).filter(each -> (bits & each.bit()) != 0).toList();
    }

    public static Optional<SqlPrivilege> named(String word) {
        String full = word.equalsIgnoreCase("temp") ? "temporary" : word;
        return Stream.of(values())
                .filter(each -> each.keywords().equalsIgnoreCase(full))
                .findFirst();
    }
}

package io.capstan.sql.type;

import java.util.Arrays;
import java.util.List;

/// Values of every stored type, in ascending order.
record Samples(SqlType type, List<Object> ascending) {
    static List<Samples> all() {
        return List.of(
                of("bool", "f|t"),
                of("int2", "-32768|0|32767"),
                of("int4", "-2147483648|-1|2147483647"),
                of(
                        "int8",
                        "-9223372036854775808|-257|-256|-129|-128|-1|0|1|127|128|255|256|4294967296"),
                of(
                        "numeric",
                        "-inf|-1e30|-10|-1.01|-1|-0.001|0.00|1e-30|0.99|1|1.001|1.10|10|1e30|inf|nan"),
                of("float4", "-inf|-1.5|0|1e-30|inf|nan"),
                of("float8", "-inf|-1e300|-1e-300|0|0.1|inf|nan"),
                of("text", "|\1|\2|B|a|a |ab|é|\ufffd|😀"),
                of("char(3)", "|a|a\1|a b|b"),
                of("bytea", "|\\x00|\\x0000|\\x0001|\\x01|\\x02|\\x80|\\xff|\\xff00"),
                of("date", "-infinity|0044-03-15 BC|1999-12-31|2000-01-01|5874897-12-31|infinity"),
                of("time", "00:00|12:00:00.000001|24:00"),
                of("timestamp", "-infinity|1970-01-01|294276-12-31 23:59:59.999999|infinity"),
                of("timestamptz", "2020-01-01 12:00+05|2020-01-01 08:00Z"),
                of("interval", "-1 year|-1 us|0|1 day -1 s|1 day|25 hours|1 mon|31 days"),
                of(
                        "uuid",
                        "0".repeat(32)
                                + "|"
                                + "0".repeat(16)
                                + "f".repeat(16)
                                + "|"
                                + "8".repeat(32)),
                of(
                        "jsonb",
                        "[]|null|\"a\"|-1|2.50|false|true|[9]|[[]]|[1,2]|{}|{\"a\":2}|{\"b\":1}"),
                of("timetz", "00:00+15|12:00+02|11:00+01|10:00:01+00|24:00-15"),
                of("varbit", "|0|00|01|1|100000000"),
                of("inet", "0.0.0.0/0|10.0.0.1/8|10.0.0.0/16|10.0.0.0|::/0|::1"),
                of("macaddr", "00:00:00:00:00:01|80:00:00:00:00:00"),
                of("money", "-1|0|0.01|1000"),
                of("numrange", "empty|(,1)|(,)|[1,1]|[1,2)|[1,2]|[1,)|(1,2)"),
                of("int4multirange", "{}|{[1,2)}|{[1,2),[4,5)}|{[1,3)}"),
                of("int4[]", "{}|[-1:-1]={1}|{1}|{1,2}|{{1,2}}|{{1},{2}}|{1,NULL}|{2}|{NULL}"),
                of("text[]", "{\"\"}|{\"null\"}|{x,y}|{\"x y\"}"));
    }

    static Object parse(SqlType type, String text) {
        return TextFormat.parse(type, text, TypeContext.UTC);
    }

    private static Samples of(String typeName, String texts) {
        SqlType type = TypeNames.parse(typeName);
        return new Samples(
                type,
                Arrays.stream(texts.split("\\|", -1)).map(text -> parse(type, text)).toList());
    }

    @Override
    public String toString() {
        return type.format();
    }
}

package io.capstan.dynamo.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ConditionParserTest {
    @Test
    void theDeepestConditionSurvivesItsBytes() {
        ItemCondition condition = parse("NOT (".repeat(299) + "a = b" + ")".repeat(299));
        WireWriter out = new WireWriter();
        new ExpressionCodec.Writer(out).condition(condition);
        assertThat(
                        new ExpressionCodec.Reader(new WireReader(out.take()))
                                .condition()
                                .holds(Item.EMPTY))
                .isTrue();
    }

    @Test
    void deeperOrLongerExpressionsAreRefused() {
        assertThatThrownBy(() -> parse("NOT ".repeat(300) + "a = b"))
                .hasMessageContaining("operator count: 301");
        assertThatThrownBy(() -> parse("(".repeat(2000) + "a = b" + ")".repeat(2000)))
                .hasMessageContaining("redundant parentheses");
        assertThatThrownBy(() -> parse("size(".repeat(800))).isInstanceOf(ApiException.class);
        assertThatThrownBy(() -> parse("a = b" + " ".repeat(4092)))
                .hasMessageContaining("expression size: 4097");
    }

    @Test
    void anyOrderOfTokensIsParsedOrRefused() {
        List<String> tokens =
                List.of(
                        "a",
                        "#n",
                        ":v",
                        "(",
                        ")",
                        "[",
                        "]",
                        "0",
                        ".",
                        ",",
                        "=",
                        "<",
                        "+",
                        "AND",
                        "NOT",
                        "IN",
                        "BETWEEN",
                        "SET",
                        "ADD",
                        "size",
                        "contains",
                        "if_not_exists",
                        "é");
        Random random = new Random(1);
        for (int round = 0; round < 5000; round++) {
            String text =
                    random.ints(1 + random.nextInt(7), 0, tokens.size())
                            .mapToObj(tokens::get)
                            .collect(Collectors.joining(" "));
            for (Runnable parser :
                    List.<Runnable>of(
                            () -> parse(text),
                            () -> UpdateParser.parse("SET a = " + text, none()))) {
                try {
                    parser.run();
                } catch (ApiException refused) {
                    assertThat(refused.text()).startsWith("Invalid ");
                }
            }
        }
    }

    private static ItemCondition parse(String text) {
        return ConditionParser.parse("ConditionExpression", text, none());
    }

    private static Placeholders none() {
        return new Placeholders(Map.of(), Map.of());
    }
}

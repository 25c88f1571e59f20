package io.capstan.saga.json;

import io.capstan.client.saga.InvalidSagaException;
import io.capstan.client.saga.SagaValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Parses one JSON value. Numbers keep their digits.
public final class JsonValues {
    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonValues() {}

    public static SagaValue parse(String text) throws InvalidJsonException {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            try {
                if (in.nextToken() == null) throw invalid(in, "there is no value");
                SagaValue value = read(in);
                if (in.nextToken() != null) throw invalid(in, "a second value begins");
                return value;
            } catch (JacksonException | NumberFormatException e) {
                throw invalid(in, "this is not valid JSON");
            } catch (InvalidSagaException e) {
                throw invalid(in, String.valueOf(e.getMessage()));
            }
        }
    }

    /// Empty if the text is not JSON.
    public static Optional<SagaValue> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (InvalidJsonException e) {
            return Optional.empty();
        }
    }

    private static InvalidJsonException invalid(JsonParser in, String problem) {
        return new InvalidJsonException(in.currentLocation().getLineNr(), problem);
    }

    private static SagaValue read(JsonParser in) {
        JsonToken token = in.currentToken();
        if (token == JsonToken.START_ARRAY) {
            List<SagaValue> items = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) items.add(read(in));
            return new SagaValue.Items(items);
        }
        if (token == JsonToken.START_OBJECT) {
            Map<String, SagaValue> fields = new TreeMap<>();
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                in.nextToken();
                fields.put(name, read(in));
            }
            return new SagaValue.Fields(fields);
        }
        if (token.isNumeric()) return new SagaValue.Decimal(in.getDecimalValue());
        if (token.isBoolean()) return new SagaValue.Bool(in.getBooleanValue());
        return token == JsonToken.VALUE_NULL
                ? new SagaValue.Null()
                : new SagaValue.Text(in.getString());
    }
}

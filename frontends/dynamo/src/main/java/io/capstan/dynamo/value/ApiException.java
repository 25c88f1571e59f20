package io.capstan.dynamo.value;

import io.capstan.json.Json;
import java.util.List;

/// An error that the client is to see. Unless its type is [ErrorType#INTERNAL], the write that it
/// answers had no effect.
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorType type;
    private final String text;
    private final transient Json.Obj details = new Json.Obj();
    private boolean hasInvalidAction;
    private boolean isSchemaFault;

    public ApiException(ErrorType type, String text) {
        super(text, null, false, false);
        this.type = type;
        this.text = text;
    }

    public static ApiException validation(String text) {
        return new ApiException(ErrorType.VALIDATION, text);
    }

    public static ApiException invalidParameter(String text) {
        return validation("One or more parameter values were invalid: " + text);
    }

    public static ApiException nestedTooDeeply() {
        return validation(
                "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit");
    }

    /// Refuses a feature of DynamoDB that Capstan does not have.
    public static ApiException unsupported(String feature) {
        return validation(feature + " is not supported by Capstan");
    }

    /// Says that a key is missing or has the wrong type.
    public ApiException asSchemaFault() {
        isSchemaFault = true;
        return this;
    }

    public boolean isSchemaFault() {
        return isSchemaFault;
    }

    public ErrorType type() {
        return type;
    }

    public String text() {
        return text;
    }

    /// Whether a newer definition of the table might let the request pass.
    public boolean mayDependOnDefinition() {
        return type == ErrorType.VALIDATION
                || type == ErrorType.RESOURCE_NOT_FOUND
                || hasInvalidAction;
    }

    /// Cancels a transaction. `codes`: the reason for each of its actions.
    public static ApiException canceled(List<String> codes) {
        var error =
                new ApiException(
                        ErrorType.TRANSACTION_CANCELED,
                        "Transaction cancelled, please refer cancellation reasons for specific reasons "
                                + codes);
        error.hasInvalidAction = codes.contains("ValidationError");
        return error;
    }

    /// Further members of the error's body.
    public Json.Obj details() {
        return details;
    }

    public ApiException with(String member, Json value) {
        details.put(member, value);
        return this;
    }

    public Json.Obj body() {
        Json.Obj body = new Json.Obj().put("__type", type.qualifiedName());
        body.put(type == ErrorType.TRANSACTION_CANCELED ? "Message" : "message", text);
        body.members().putAll(details.members());
        return body;
    }
}

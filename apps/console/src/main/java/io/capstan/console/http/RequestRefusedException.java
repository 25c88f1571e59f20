package io.capstan.console.http;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.ErrorCode;
import io.capstan.server.admin.AdminResponse;

/// Ends a request with an error response, whose message is for people.
public final class RequestRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final ErrorCode code;

    private RequestRefusedException(int status, ErrorCode code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    public static RequestRefusedException invalid(String message) {
        return new RequestRefusedException(AdminResponse.BAD_REQUEST, ErrorCode.MALFORMED, message);
    }

    public static RequestRefusedException forbidden(String message) {
        return new RequestRefusedException(
                AdminResponse.FORBIDDEN, ErrorCode.CONSOLE_FORBIDDEN, message);
    }

    public static RequestRefusedException notFound(String message) {
        return new RequestRefusedException(
                AdminResponse.NOT_FOUND, ErrorCode.NO_SUCH_PAGE, message);
    }

    public static RequestRefusedException busy(String message) {
        return new RequestRefusedException(
                AdminResponse.UNAVAILABLE, ErrorCode.OVERLOADED, message);
    }

    public static RequestRefusedException silent(String message) {
        return new RequestRefusedException(
                AdminResponse.UNAVAILABLE, ErrorCode.NODE_SILENT, message);
    }

    /// The value, or a refusal that says why there is none.
    public static <T> T unlessValid(ParseResult<T> parsed) {
        return switch (parsed) {
            case ParseResult.Value<T>(T value) -> value;
            case ParseResult.Invalid<T>(String message) -> throw invalid(message);
        };
    }

    public AdminResponse response() {
        return AdminResponse.error(status, code, String.valueOf(getMessage()));
    }
}

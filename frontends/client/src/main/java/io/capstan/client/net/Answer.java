package io.capstan.client.net;

/// The name that [Response] had at first; programs that use it go on working.
///
/// @deprecated use [Response]
@Deprecated
public record Answer<T>(T value, Receipt receipt) {
    static <T> Answer<T> of(Response<T> response) {
        return new Answer<>(response.value(), response.receipt());
    }
}

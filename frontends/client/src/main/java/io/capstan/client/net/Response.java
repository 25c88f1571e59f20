package io.capstan.client.net;

import java.util.function.Function;

/// A value with its receipt.
public record Response<T>(T value, Receipt receipt) {
    <R> Response<R> map(Function<? super T, ? extends R> change) {
        return new Response<>(change.apply(value), receipt);
    }
}

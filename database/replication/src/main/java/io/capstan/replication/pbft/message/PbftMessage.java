package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.Message;

/// An encoded [Payload], with a MAC that convinces only its receiver. See [Authenticator].
public record PbftMessage(Bytes body, Bytes mac) implements Message {
    @Override
    public String toString() {
        try {
            return PayloadCodec.INSTANCE.decode(body).toString();
        } catch (MalformedDataException e) {
            return "malformed: " + e.getMessage();
        }
    }
}

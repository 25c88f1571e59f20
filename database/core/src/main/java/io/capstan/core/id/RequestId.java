package io.capstan.core.id;

/// The id of one request of one client. A retry has the id of the first attempt. A client numbers
/// its requests from 1 without gaps.
public record RequestId(ClientId client, long number) implements Comparable<RequestId> {
    @Override
    public int compareTo(RequestId other) {
        int byClient = client.compareTo(other.client);
        return byClient != 0 ? byClient : Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return client + "#" + number;
    }
}

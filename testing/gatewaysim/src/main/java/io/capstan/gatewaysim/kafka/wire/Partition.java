package io.capstan.gatewaysim.kafka.wire;

/// One log of a topic.
public record Partition(String topic, int index) {
    @Override
    public String toString() {
        return topic + "-" + index;
    }
}

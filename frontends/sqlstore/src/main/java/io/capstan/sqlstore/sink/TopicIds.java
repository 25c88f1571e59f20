package io.capstan.sqlstore.sink;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/// The ids that Kafka has given the topics to which a sink sends. A topic that is deleted and
/// created again gets another id, and lacks what the sink has sent before.
///
/// @param target the address of the brokers that have given the ids
public record TopicIds(String target, SortedMap<String, String> byTopic) {
    static TopicIds none() {
        return new TopicIds("", new TreeMap<>());
    }

    boolean isEmpty() {
        return byTopic.isEmpty();
    }

    /// An altered sink forgets all ids if it has other brokers now, which may have a mirror of each
    /// topic.
    TopicIds retain(String newTarget, Collection<String> topics) {
        SortedMap<String, String> kept = new TreeMap<>();
        if (newTarget.equals(target)) kept.putAll(byTopic);
        kept.keySet().retainAll(topics);
        return new TopicIds(newTarget, kept);
    }

    void write(WireWriter out) {
        out.text(target).varint(byTopic.size());
        byTopic.forEach((topic, id) -> out.text(topic).text(id));
    }

    static TopicIds read(WireReader in) {
        String target = in.text();
        SortedMap<String, String> byTopic = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) byTopic.put(in.text(), in.text());
        return new TopicIds(target, byTopic);
    }
}

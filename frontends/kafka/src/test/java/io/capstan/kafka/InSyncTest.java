package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.store.TopicPolicy;
import io.capstan.serving.store.Definition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Changes of `min.insync.replicas`, for a topic with three replicas.
class InSyncTest {
    private static TopicDefinition asking(int inSync) {
        var config = new TopicDefinition.Config("min.insync.replicas", Integer.toString(inSync));
        var origin = new TopicDefinition.Origin(0, false);
        return new TopicDefinition(
                "t", 1, Definition.State.ACTIVE, 1, 3, 1, 1, List.of(config), origin);
    }

    private static void change(int ofTable, int from, int to) {
        var table =
                new TableEntry(new TableId(1), "kafka:t", TopicPolicy.checkNew(asking(ofTable), 3));
        TopicPolicy.checkChange(new Topic(asking(from), table), asking(to));
    }

    @Test
    void aChangeThatTheTableDoesNotFollowIsRefused() {
        assertThatThrownBy(() -> change(3, 3, 1)).hasMessageContaining("kafka:t --min-in-sync 2");
        assertThatThrownBy(() -> change(2, 2, 3)).hasMessageContaining("acknowledges with 2");
        change(2, 3, 1);
    }

    @Test
    void aTopicShowsNoMoreThanItsTableKeeps() {
        assertThat(TopicPolicy.asInForce(asking(3), TopicPolicy.checkNew(asking(2), 3)).configs())
                .isEqualTo(asking(2).configs());
    }

    @Test
    void otherConfigsCanChangeAfterTheTableHasBecomeWeaker() {
        change(2, 3, 3);
    }
}

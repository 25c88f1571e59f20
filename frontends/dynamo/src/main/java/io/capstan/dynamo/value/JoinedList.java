package io.capstan.dynamo.value;

import java.util.AbstractList;
import java.util.List;

/// A view of one list after another.
final class JoinedList extends AbstractList<Value> {
    private final List<Value> head;
    private final List<Value> tail;
    private final int size;

    JoinedList(List<Value> head, List<Value> tail) {
        this.head = head;
        this.tail = tail;
        size = head.size() + tail.size();
    }

    @Override
    public Value get(int index) {
        return index < head.size() ? head.get(index) : tail.get(index - head.size());
    }

    @Override
    public int size() {
        return size;
    }
}

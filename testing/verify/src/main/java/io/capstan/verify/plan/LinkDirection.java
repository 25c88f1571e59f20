package io.capstan.verify.plan;

/// One direction of a link, from one node to another. Nodes are numbered from 1.
public record LinkDirection(int from, int to) {
    @Override
    public String toString() {
        return "n" + from + "→n" + to;
    }
}

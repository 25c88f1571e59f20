package io.capstan.sql.type.jsonpath;

/// A value of `jsonpath`. `text` is its canonical spelling, which parses to the same tree.
public record JsonPath(boolean isLax, PathNode root, String text) {
    public static JsonPath parse(String text) {
        return new PathParser(text).path();
    }
}

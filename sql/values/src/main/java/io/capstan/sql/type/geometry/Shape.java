package io.capstan.sql.type.geometry;

import java.util.stream.DoubleStream;

/// A value of a geometric type.
public sealed interface Shape permits Point, Line, Segment, Box, Chain, Circle {
    /// The numbers of the binary format.
    DoubleStream numbers();
}

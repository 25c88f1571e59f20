package io.capstan.sql.binder;

import io.capstan.sql.expression.Call;
import java.util.List;

/// The call in a CALL statement. It gives a row if the procedure has output parameters.
///
/// @param outputArguments for each column, the position of the argument that stands for its
///   parameter; -1 for a default
public record BoundProcedure(Call call, List<Integer> outputArguments) {}

package io.capstan.core.request;

/// The name that [Operation] had at first; programs that use it go on working.
///
/// @deprecated use [Operation]
@Deprecated
public sealed interface Ask permits Operation, Administer {
    /// The same under its present name.
    default Operation toOperation() {
        return switch (this) {
            case Operation operation -> operation;
            case Administer action -> action.toAdminOperation();
        };
    }
}

package io.capstan.lua.value;

/// Ends a run that has spent its [Budget]. It is no [LuaError], so `pcall` does not catch it.
public final class BudgetExceeded extends RuntimeException {
    /// What a run can run out of.
    public enum Resource {
        STEPS,
        BYTES
    }

    private final Resource resource;

    BudgetExceeded(Resource resource) {
        super("the script has spent its budget of " + resource, null, false, false);
        this.resource = resource;
    }

    public Resource resource() {
        return resource;
    }
}

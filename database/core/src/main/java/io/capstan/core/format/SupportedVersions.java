package io.capstan.core.format;

import io.capstan.core.Invariant;

/// The cluster versions that a program can take part in.
public record SupportedVersions(int oldest, int newest) {
    /// Those of this program. Raise `newest` together with the first [Feature] that needs it.
    public static final SupportedVersions OF_THIS_PROGRAM = new SupportedVersions(1, 16);

    public SupportedVersions {
        Invariant.check(
                oldest >= ClusterVersion.FIRST && oldest <= newest,
                "versions %s to %s",
                oldest,
                newest);
    }

    public boolean contains(int version) {
        return version >= oldest && version <= newest;
    }

    /// Why a node that runs this program cannot take part in a cluster at `version`, and what to
    /// do, for people.
    public String refusal(int version) {
        String program = "this program supports " + this;
        return version > newest
                ? "the cluster is at version "
                        + version
                        + ", and "
                        + program
                        + "; start the node with a newer Capstan"
                : "the cluster is at version "
                        + version
                        + ", and "
                        + program
                        + "; start the node with an older Capstan and raise the cluster's version"
                        + " first: capstan cluster version --raise";
    }

    @Override
    public String toString() {
        return oldest == newest ? "version " + newest : "versions " + oldest + " to " + newest;
    }
}

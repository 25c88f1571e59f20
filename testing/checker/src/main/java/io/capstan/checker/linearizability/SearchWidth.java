package io.capstan.checker.linearizability;

/// How many configurations a [LinearizationFrontier] keeps. If it had to drop some and then none is
/// left, nothing is decided; if one survives, the history is linearizable.
///
/// @param configurations maximum number kept after each completion
/// @param chainSteps maximum steps of the search at one completion
record SearchWidth(int configurations, int chainSteps) {
    static final SearchWidth SLIM = new SearchWidth(8, 96);
    static final SearchWidth NARROW = new SearchWidth(24, 512);
    static final SearchWidth WIDE = new SearchWidth(512, 8192);
    static final SearchWidth UNBOUNDED = new SearchWidth(Integer.MAX_VALUE, Integer.MAX_VALUE);
}

package io.schism.checkers.linear;

/** How a {@link Search} keeps track of the indeterminate calls that have taken effect. */
enum Indeterminacy {
    /** It counts those of each action, which is exponential in the distinct actions. */
    EXACT,

    /** It keeps only the cheapest way to a state. That can lose linearizations, so it proves only validity. */
    GREEDY,

    /**
     * It does not: once invoked, such a call may take effect any number of times. That adds linearizations, so it proves
     * only violations. The search ends only if those calls lead to finitely many states.
     */
    REUSED;

    /** Returns whether the calls have indeterminate ones, and each of those determines the state. */
    static boolean canReuse(Calls calls) {
        boolean any = false;
        for (int call = 0; call < calls.size(); call++) {
            if (!calls.ok(call)) {
                if (calls.actionOf(call).resultingState() == null) {
                    return false;
                }
                any = true;
            }
        }
        return any;
    }
}

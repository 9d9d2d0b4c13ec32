package io.schism.api.application;

/** How much of a case is compared. Starting instances and reading their fields take most of the time. */
enum CaseDepth {
    /** Compares the follower with the leader: every response, and the state after a load and at the end. */
    SCREEN,
    /** Compares both with the reference, after every entry or batch. This shows which of them is wrong. */
    DIAGNOSE
}

/**
 * The checker API. A {@link io.schism.checkers.Checker} checks a history within a {@link io.schism.checkers.Budget} and
 * returns a {@link io.schism.checkers.CheckResult} with a {@link io.schism.checkers.Verdict}.
 */
@NullMarked
package io.schism.checkers;

import org.jspecify.annotations.NullMarked;

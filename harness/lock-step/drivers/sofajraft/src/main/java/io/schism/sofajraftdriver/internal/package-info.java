/** Runs SOFAJRaft in lock-step. {@link io.schism.sofajraftdriver.internal.JraftLockStep} is the entry point. */
@NullMarked
package io.schism.sofajraftdriver.internal;

import org.jspecify.annotations.NullMarked;

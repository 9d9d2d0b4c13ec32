/** Tests the checkers of a target with a violation that is planted in a copy of one of its histories. */
@NullMarked
package io.schism.nightly.internal.canary;

import org.jspecify.annotations.NullMarked;

/** Stores the violations that are found before the verdict. */
@NullMarked
package io.schism.core.internal.verdict;

import org.jspecify.annotations.NullMarked;

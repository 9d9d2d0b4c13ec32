/** The versioned records from which a search resumes. Only readers and writers use them. */
@NullMarked
package io.schism.tune.internal.format;

import org.jspecify.annotations.NullMarked;

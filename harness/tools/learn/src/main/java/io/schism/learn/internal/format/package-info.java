/** The versioned record of a lesson's recording. Only its reader and writer use it. */
@NullMarked
package io.schism.learn.internal.format;

import org.jspecify.annotations.NullMarked;

/** What the files of earlier builds and of other tools leave unsaid. */
@NullMarked
package io.schism.checkers.spi.format;

import org.jspecify.annotations.NullMarked;

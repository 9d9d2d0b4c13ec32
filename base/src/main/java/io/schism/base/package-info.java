/** The exception for mistakes in a user's input. The rest of this module serves only Schism's other modules. */
@NullMarked
package io.schism.base;

import org.jspecify.annotations.NullMarked;

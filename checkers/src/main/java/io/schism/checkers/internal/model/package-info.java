/** The built-in models, and the actions that the specialized linearizability checks recognize. */
@NullMarked
package io.schism.checkers.internal.model;

import org.jspecify.annotations.NullMarked;

/** The checkers that only Maelstrom's workloads use. */
@NullMarked
package io.schism.maelstrom.internal.checker;

import org.jspecify.annotations.NullMarked;

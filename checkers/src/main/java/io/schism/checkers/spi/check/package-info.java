/** Building blocks of checkers: pairs calls, collects violations, measures budgets and combines checkers. */
@NullMarked
package io.schism.checkers.spi.check;

import org.jspecify.annotations.NullMarked;

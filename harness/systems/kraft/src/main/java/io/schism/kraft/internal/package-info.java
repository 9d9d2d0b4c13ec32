/** Tests a quorum of unmodified KRaft controllers of Apache Kafka. */
@NullMarked
package io.schism.kraft.internal;

import org.jspecify.annotations.NullMarked;

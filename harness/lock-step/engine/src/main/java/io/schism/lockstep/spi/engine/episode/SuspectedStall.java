package io.schism.lockstep.spi.engine.episode;

import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;

/** What is missing at a node, which is reported unless a later round supplies it. */
record SuspectedStall(StallKind kind, Node node, String clause) {}
